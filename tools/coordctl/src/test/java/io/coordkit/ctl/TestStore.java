package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.Servers;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.data.Stat;

/**
 * An empty place for locks and IDs on a real server.
 *
 * @param prefix the key prefix of this place
 * @param reader returns the URI for an account that may only read, if the store has accounts
 * @param contents returns a text that changes when anything is created
 */
record TestStore(String uri, String prefix, Callable<String> reader, Callable<String> contents) {
    enum Kind {
        REDIS,
        SENTINEL,
        CLUSTER,
        REDLOCK,
        ETCD,
        ZOOKEEPER,
        POSTGRESQL,
        MYSQL,
        H2
    }

    static TestStore of(Kind kind, Servers servers) {
        String name = "t" + UUID.randomUUID().toString().replace("-", "").substring(16);
        return switch (kind) {
            case REDIS -> redis(servers.redis().uri(), name, List.of(servers.redis()));
            case SENTINEL ->
                redis(
                        servers.redisSentinels().uri(),
                        name,
                        List.of(servers.redisSentinels().primary()));
            case CLUSTER ->
                redis(servers.redisCluster().uri(), name, servers.redisCluster().servers());
            case REDLOCK -> {
                List<RedisServer> nodes = servers.redisNodes(3);
                String addresses = nodes.stream().map(RedisServer::address).collect(Collectors.joining(","));
                yield redis("redlock://" + addresses, name, nodes);
            }
            case ETCD -> etcd(servers.etcd().address(), name);
            case ZOOKEEPER -> zooKeeper(servers.zooKeeper().address(), name);
            case POSTGRESQL ->
                sql(
                        servers.postgreSql().createDatabase(name),
                        name,
                        "CREATE USER " + name + " PASSWORD 'reads'",
                        "GRANT SELECT ON ALL TABLES IN SCHEMA public TO " + name);
            case MYSQL ->
                sql(
                        servers.mariaDb().createDatabase(name),
                        name,
                        "CREATE USER " + name + " IDENTIFIED BY 'reads'",
                        "GRANT SELECT ON " + name + ".* TO " + name);
            case H2 -> sql(servers.h2().createDatabase(name), name);
        };
    }

    private static TestStore redis(String uri, String name, List<RedisServer> servers) {
        String rights = "ACL SETUSER " + name + " on >reads ~* &* +@read +@scripting +@connection +info +time +cluster";
        return new TestStore(
                uri,
                name,
                () -> {
                    servers.forEach(server -> server.command(rights.split(" ", -1)));
                    return uri.contains("sentinel") ? uri : uri.replace("://", "://" + name + ":reads@");
                },
                () -> servers.stream()
                        .map(server -> server.command("EVAL", "return #redis.call('KEYS', ARGV[1])", "0", name + ":*"))
                        .collect(Collectors.joining(" ")));
    }

    private static TestStore etcd(String address, String name) {
        return new TestStore("etcd://" + address, name, () -> "etcd://" + address, () -> {
            try (Client client = Client.builder().endpoints("http://" + address).build()) {
                return client
                        .getKVClient()
                        .get(
                                ByteSequence.from(name, UTF_8),
                                GetOption.builder().isPrefix(true).build())
                        .get()
                        .getKvs()
                        .stream()
                        .map(key -> key.getKey() + " " + key.getModRevision())
                        .collect(Collectors.joining("\n"));
            }
        });
    }

    private static TestStore zooKeeper(String address, String name) {
        String uri = "zk://" + address + "/" + name;
        return new TestStore(uri, name, () -> uri, () -> {
            try (CuratorFramework curator = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100))) {
                curator.start();
                return tree(curator, "/" + name);
            }
        });
    }

    private static String tree(CuratorFramework curator, String path) throws Exception {
        Stat node = curator.checkExists().forPath(path);
        if (node == null) {
            return "";
        }
        StringBuilder all = new StringBuilder(path + " " + node.getVersion() + "\n");
        for (String child :
                curator.getChildren().forPath(path).stream().sorted().toList()) {
            all.append(tree(curator, path + "/" + child));
        }
        return all.toString();
    }

    private static TestStore sql(String url, String name, String... createReader) {
        return new TestStore(
                url,
                name,
                () -> {
                    execute(url, createReader);
                    return url.replaceFirst("user=[^&]*(&password=[^&]*)?", "user=" + name + "&password=reads");
                },
                () -> {
                    List<String> tables = new ArrayList<>();
                    try (Connection connection = DriverManager.getConnection(url);
                            ResultSet rows = connection
                                    .getMetaData()
                                    .getTables(connection.getCatalog(), null, "%", new String[] {"TABLE"})) {
                        while (rows.next()) {
                            tables.add(rows.getString("TABLE_NAME"));
                        }
                    }
                    return tables.toString();
                });
    }

    static void execute(String url, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
        }
    }
}
