package io.coordkit.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.testkit.server.MariaDbServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Two nodes of MariaDB on loopback, with the library of Debian's package galera-4. */
final class GaleraCluster implements AutoCloseable {
    private final List<MariaDbServer> nodes = new ArrayList<>();

    void start(Path folder) throws IOException {
        int port = FreePort.find();
        String first = startNode(port, "", Files.createDirectory(folder.resolve("first")));
        // Both nodes are new and equal. With the first one's position, the second one asks for no copy of the data.
        Path second = Files.createDirectory(folder.resolve("second"));
        Files.writeString(
                second.resolve("grastate.dat"),
                "version: 2.1\nuuid: " + status(first, "cluster_state_uuid") + "\nseqno: "
                        + status(first, "last_committed") + "\nsafe_to_bootstrap: 0\n");
        startNode(FreePort.find(), "127.0.0.1:" + port, second);
        assertThat(status(first, "cluster_size")).isEqualTo("2");
    }

    /** Returns the URL of the node, when it accepts statements. */
    private String startNode(int port, String other, Path folder) {
        MariaDbServer node = MariaDbServer.start(
                "--binlog-format=ROW",
                "--innodb-autoinc-lock-mode=2",
                "--wsrep-on=ON",
                "--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
                "--wsrep-cluster-address=gcomm://" + other,
                "--wsrep-node-address=127.0.0.1:" + port,
                "--wsrep-data-home-dir=" + folder,
                "--wsrep-provider-options=gcache.size=16M;gmcast.listen_addr=tcp://127.0.0.1:" + port
                        + ";ist.recv_bind=127.0.0.1;ist.recv_addr=127.0.0.1:" + FreePort.find());
        nodes.add(node);
        String url = node.jdbcUrl("");
        Patiently.await(
                "the node has joined", Part.WAIT, () -> status(url, "ready").equals("ON"));
        return url;
    }

    private static String status(String url, String name) {
        return String.valueOf(
                Sql.at(url).queryForMap("SHOW STATUS LIKE 'wsrep_" + name + "'").get("Value"));
    }

    /** Returns the URLs of a new database, one for each node. */
    List<String> createDatabase() {
        String name = Sql.newName();
        return nodes.stream().map(node -> node.createDatabase(name)).toList();
    }

    @Override
    public void close() {
        nodes.forEach(MariaDbServer::close);
    }
}
