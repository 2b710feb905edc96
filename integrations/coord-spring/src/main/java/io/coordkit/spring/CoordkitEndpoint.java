package io.coordkit.spring;

import io.coordkit.CoordException;
import io.coordkit.id.IdGenerator;
import io.coordkit.internal.logging.LogText;
import io.coordkit.lock.LockClient;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.TxnService;
import io.coordkit.txn.TxnStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * The Spring Boot Actuator endpoint {@code coordkit}. It shows locks, IDs, and unfinished transactions, sagas and
 * messages. It also releases locks and retries transactions, but only if the application sets
 * {@code management.endpoint.coordkit.access} to {@code unrestricted}.
 */
@Endpoint(id = "coordkit", defaultAccess = Access.READ_ONLY)
final class CoordkitEndpoint {
    private static final int MAX_ENTRIES = 100;

    private final ObjectProvider<LockClient> locks;
    private final ObjectProvider<IdGenerator> ids;
    private final ObjectProvider<Tcc> tcc;
    private final ObjectProvider<TwoPhase> twoPhase;
    private final EndpointSections sections;

    CoordkitEndpoint(BeanFactory beans) {
        this.locks = beans.getBeanProvider(LockClient.class);
        this.ids = beans.getBeanProvider(IdGenerator.class);
        this.tcc = beans.getBeanProvider(Tcc.class);
        this.twoPhase = beans.getBeanProvider(TwoPhase.class);
        this.sections = new EndpointSections(beans);
    }

    /**
     * Returns up to 100 names of locks, the tags of all IDs, and up to 100 unfinished transactions of each kind.
     * For sagas and for messages, it returns up to 100 unfinished ones, and the causes of those that need attention. If
     * a store does not answer, the error message takes the place of its part.
     */
    @ReadOperation
    public Map<String, Object> show() throws InterruptedException {
        Map<String, Object> all = new LinkedHashMap<>();
        LockClient client = locks.getIfUnique();
        if (client != null) {
            all.put("locks", names(client));
        }
        all.put("ids", ids.stream().map(IdGenerator::tag).sorted().toList());
        all.put(
                "unfinishedTransactions",
                services().flatMap(CoordkitEndpoint::unfinished).toList());
        all.putAll(sections.show(MAX_ENTRIES));
        return all;
    }

    private static Object names(LockClient client) throws InterruptedException {
        try {
            return client.admin().list("", MAX_ENTRIES);
        } catch (CoordException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private Stream<TxnService> services() {
        return Stream.concat(tcc.stream(), twoPhase.stream());
    }

    private static Stream<Map<String, Object>> unfinished(TxnService service) {
        try {
            return service.unfinished(MAX_ENTRIES).stream().map(CoordkitEndpoint::shown);
        } catch (CoordException e) {
            return Stream.of(Map.of("error", String.valueOf(e.getMessage())));
        }
    }

    private static Map<String, Object> shown(TxnStatus status) {
        return Map.of(
                "gid", status.gid(),
                "state", status.state().name(),
                "decided", status.decided().toString(),
                "needsAttention", status.needsAttention(),
                "note", status.note());
    }

    /**
     * Acts on a lock or a transaction.
     *
     * @param action {@code release-lock}, or {@code retry-transaction} for one that needs attention
     * @param name the name of the lock, or the ID of the transaction
     * @param reason for the log and for the lock's holder
     * @return whether anything was done
     */
    @WriteOperation
    public Map<String, Object> act(String action, String name, String reason) throws InterruptedException {
        try {
            boolean done = switch (action) {
                case "release-lock" -> release(name, reason);
                case "retry-transaction" ->
                    services().anyMatch(service -> service.admin().retry(name));
                default ->
                    throw new IllegalArgumentException("action must be one of "
                            + List.of("release-lock", "retry-transaction") + ", was '" + LogText.excerpt(action) + "'");
            };
            return Map.of("done", done);
        } catch (IllegalArgumentException e) { // over HTTP, the status is then 400
            String message = String.valueOf(e.getMessage());
            throw new InvalidEndpointRequestException(message, message, e);
        }
    }

    private boolean release(String name, String reason) throws InterruptedException {
        LockClient client = locks.getIfUnique();
        if (client == null) {
            throw new IllegalArgumentException("release-lock needs one bean of type LockClient, or a primary one");
        }
        return client.admin().forceRelease(name, reason).isPresent();
    }
}
