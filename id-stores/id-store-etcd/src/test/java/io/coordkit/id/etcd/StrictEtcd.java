package io.coordkit.id.etcd;

import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;

/** An etcd server that requires a password. */
final class StrictEtcd {
    static final String PASSWORD = "the-right-one";

    private static final ByteSequence ROOT = ByteSequence.from("root", StandardCharsets.UTF_8);

    private StrictEtcd() {}

    static EtcdServer start() {
        EtcdServer server = EtcdServer.start();
        try (Client admin =
                Client.builder().endpoints("http://" + server.address()).build()) {
            Auth auth = admin.getAuthClient();
            auth.userAdd(ROOT, ByteSequence.from(PASSWORD, StandardCharsets.UTF_8))
                    .join();
            auth.roleAdd(ROOT).join();
            auth.userGrantRole(ROOT, ROOT).join();
            auth.authEnable().join();
        }
        return server;
    }

    static String uri(EtcdServer server, String password) {
        return "etcd://root:" + password + "@" + server.address();
    }
}
