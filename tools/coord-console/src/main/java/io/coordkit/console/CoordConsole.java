package io.coordkit.console;

import io.coordkit.Coordkit;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.web.ConsoleServer;
import java.io.IOException;
import java.net.URI;

/**
 * Serves a web page on which operators see what needs attention in a {@link Coordkit}. See {@code docs/production/console.md}.
 *
 * <p>The server listens only on 127.0.0.1, and shows data only to a browser that has opened {@link #uri}. It does not
 * keep the JVM alive. It is the JDK's own server, and this class sets the system properties {@code
 * sun.net.httpserver.nodelay} and {@code sun.net.httpserver.maxRspTime} unless they are set already.
 *
 * <p>Thread-safe.
 *
 * <h2>Security</h2>
 *
 * <ul>
 *   <li>The console accepts changes only as same-origin POST requests with JSON.
 *   <li>All files come from the jar. A Content-Security-Policy forbids inline scripts, other hosts and frames.
 *   <li>Names and data are shown as plain text, never as HTML. Invisible characters appear as their codes.
 *   <li>Passwords that the console recognises, as in a URL in an error message, are masked. Lists and logs never
 *       contain requests or results.
 * </ul>
 */
public final class CoordConsole implements AutoCloseable {
    private final ConsoleServer server;

    private CoordConsole(ConsoleServer server) {
        this.server = server;
    }

    /**
     * Starts a read-only console. Close it before the Coordkit instance.
     *
     * @param port with 0, the operating system chooses a free port
     * @throws IOException if the port is in use
     */
    public static CoordConsole start(Coordkit kit, int port) throws IOException {
        return start(kit, port, true);
    }

    /**
     * Starts a console on which operators can also act, for example retry transactions and release locks. Each action
     * is logged with the name and the reason that the operator enters.
     *
     * @param port with 0, the operating system chooses a free port
     * @throws IOException if the port is in use
     */
    public static CoordConsole startWithActions(Coordkit kit, int port) throws IOException {
        return start(kit, port, false);
    }

    private static CoordConsole start(Coordkit kit, int port, boolean isReadOnly) throws IOException {
        ApplicationIdentity identity =
                ApplicationIdentity.ofRunning(kit.serviceName().orElse(""), kit::openStores);
        return new CoordConsole(ConsoleServer.start(identity, kit, port, isReadOnly));
    }

    /**
     * Lets operators see business data: requests, inputs, results and the content of messages. They need it to do a
     * failed step manually. That data may be personal, so it is hidden until this call. It appears only on the detail
     * page of the item to which it belongs, and is never logged.
     *
     * @return this console
     */
    public CoordConsole showData() {
        server.showData();
        return this;
    }

    /**
     * Returns the address to open in a browser. It contains a random token that is valid until {@link #close}, so treat
     * it like a password. The console never logs it.
     */
    public URI uri() {
        return server.uri();
    }

    /** Stops the server, and leaves the Coordkit instance open. Actions that have begun are finished. Idempotent. */
    @Override
    public void close() {
        server.close();
    }
}
