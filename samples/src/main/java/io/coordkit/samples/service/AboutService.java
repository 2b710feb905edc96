package io.coordkit.samples.service;

import io.coordkit.samples.proto.AboutGrpc;
import io.coordkit.samples.proto.Backends;
import io.coordkit.samples.proto.GetBackendsRequest;
import io.grpc.stub.StreamObserver;
import java.sql.DatabaseMetaData;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jdbi.v3.core.Jdbi;

/** Says which protocol, lock store, ID generator and database a service uses. Thread-safe. */
public final class AboutService extends AboutGrpc.AboutImplBase {
    private final Backends backends;

    private AboutService(Backends backends) {
        this.backends = backends;
    }

    /**
     * Asks the database which product it is.
     *
     * @param ids the kind of the service's ID generator, and what its IDs are for
     */
    public static AboutService of(TxKind tx, LockStore locks, String ids, DataSource database) {
        // MySQL's driver calls MariaDB "MySQL" too.
        String product = Jdbi.create(database)
                .withHandle(handle -> handle.queryMetadata(DatabaseMetaData::getDatabaseProductVersion)
                                .contains("MariaDB")
                        ? "MariaDB"
                        : handle.queryMetadata(DatabaseMetaData::getDatabaseProductName));
        return new AboutService(Backends.newBuilder()
                .setProtocol(tx.title())
                .setLockStore(locks.title())
                .setIdGenerators(ids)
                .setDatabase(product)
                .build());
    }

    @Override
    public void getBackends(GetBackendsRequest request, StreamObserver<Backends> answer) {
        answer.onNext(backends);
        answer.onCompleted();
    }

    /**
     * Asks several services, and joins their answers where they differ.
     *
     * @throws io.grpc.StatusRuntimeException if a service does not answer
     */
    public static Backends ask(Stream<AboutGrpc.AboutBlockingStub> services) {
        List<Backends> answers = services.map(service -> service.getBackends(GetBackendsRequest.getDefaultInstance()))
                .toList();
        return Backends.newBuilder()
                .setProtocol(joined(answers, Backends::getProtocol))
                .setLockStore(joined(answers, Backends::getLockStore))
                .setIdGenerators(joined(answers, Backends::getIdGenerators))
                .setDatabase(joined(answers, Backends::getDatabase))
                .build();
    }

    private static String joined(List<Backends> answers, Function<Backends, String> part) {
        return answers.stream().map(part).distinct().collect(Collectors.joining(", "));
    }
}
