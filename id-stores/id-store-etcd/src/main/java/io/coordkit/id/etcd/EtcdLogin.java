package io.coordkit.id.etcd;

import io.coordkit.ConfigurationException;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds out whether etcd refuses the user and the password, or only does not answer. */
final class EtcdLogin {
    private static final ByteSequence ANY_KEY = ByteSequence.from("ck/ids/r/", StandardCharsets.UTF_8);
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private EtcdLogin() {}

    /**
     * Reads a key to test the login. If etcd does not answer, this method returns without an exception, because etcd
     * may answer later.
     *
     * @throws ConfigurationException if etcd refuses the login
     */
    static void check(String uri, Client client) {
        try {
            var unused = client.getKVClient().get(ANY_KEY).get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            refuse(uri, e);
        } catch (TimeoutException e) {
            // If etcd stays silent, the first request for ids reports it.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Throws a {@link ConfigurationException} if the given failure means that etcd refused the login. Otherwise does
     * nothing.
     */
    static void refuse(String uri, Throwable failure) {
        Throwable root = failure; // jetcd reports every failed login as UNAUTHENTICATED, even after a network failure
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof StatusException || root instanceof StatusRuntimeException) {
            Status status = Status.fromThrowable(root);
            switch (status.getCode()) {
                case INVALID_ARGUMENT, FAILED_PRECONDITION, PERMISSION_DENIED, UNAUTHENTICATED ->
                    throw new ConfigurationException(
                            EtcdConnection.place(uri) + " refused the login: " + status.getDescription()
                                    + ". Correct the user and the password in the URI, or the user's rights in etcd",
                            failure);
                default -> {}
            }
        }
    }
}
