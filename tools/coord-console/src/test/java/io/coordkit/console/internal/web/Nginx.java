package io.coordkit.console.internal.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/** Debian's nginx in front of a console, with the settings of docs/production/console.md. It admits ada with the password secret. */
record Nginx(Process process, int port) implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/nginx");
    private static final String SETTINGS = """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path temp;
                proxy_temp_path temp;
                fastcgi_temp_path temp;
                uwsgi_temp_path temp;
                scgi_temp_path temp;
                server {
                    listen 127.0.0.1:%d;
                    %s
                }
            }
            """;

    static Nginx start(Path folder, int consolePort) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), "nginx is missing; scripts/install-test-servers installs it");
        String location = Files.readString(Path.of("../../docs/production/console.md"))
                .split("```nginx", 2)[1]
                .split("```", 2)[0]
                .replace("8099", Integer.toString(consolePort));
        int port = FreePort.find();
        Files.writeString(folder.resolve("operators"), "ada:{PLAIN}secret\n");
        Path settings = Files.writeString(folder.resolve("nginx.conf"), SETTINGS.formatted(port, location));
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        PROGRAM.toString(), "-e", "stderr", "-p", folder.toString(), "-c", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Nginx nginx = new Nginx(process, port);
        Patiently.await("nginx listens", Shop.MAX_WAIT, () -> !process.isAlive() || nginx.listens());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        return nginx;
    }

    private boolean listens() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
