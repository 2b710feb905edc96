package io.coordkit.testkit.server;

import io.coordkit.testkit.internal.MissingServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/** The kinds of servers that tests can use, with their container images and programs. */
enum ServerKind {
    /** Redis. Its program comes with this test kit, so it need not be installed. */
    REDIS("Redis"),
    ETCD("etcd"),
    ZOOKEEPER("ZooKeeper"),
    MYSQL("MySQL"),
    MARIADB("MariaDB"),
    POSTGRESQL("PostgreSQL");

    private static final String IMAGES = "images.properties";
    private static final String VERSIONS = "coordkit.versions";
    private static final String NEWEST = "newest";
    private static final List<String> SETS = List.of(NEWEST, "alternative", "oldest");

    private final String title;

    ServerKind(String title) {
        this.title = title;
    }

    /** The name of this kind of server in messages. */
    String title() {
        return title;
    }

    /** The environment variable that can name a single external server of this kind. */
    String variable() {
        return "COORDKIT_" + name();
    }

    /**
     * The environment variable that can name several external servers of this kind.
     *
     * @param group the end of the variable's name, for example {@code CLUSTER}
     */
    String variable(String group) {
        return variable() + "_" + group;
    }

    /** The container image for this kind of server, with its tag. A system property chooses the set of versions. */
    String image() {
        return image(System.getProperty(VERSIONS, NEWEST));
    }

    /** The image in this set of versions, or the newest image if the set has none of this kind. */
    String image(String set) {
        if (!SETS.contains(set)) {
            throw new IllegalArgumentException(VERSIONS + " must be one of " + SETS + ", was '" + set + "'");
        }
        Properties images = new Properties();
        try (InputStream in = Objects.requireNonNull(ServerKind.class.getResourceAsStream(IMAGES), IMAGES)) {
            images.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String key = name().toLowerCase(Locale.ROOT);
        return Optional.ofNullable(images.getProperty(set + "." + key, images.getProperty(key)))
                .orElseThrow(() -> new IllegalStateException(IMAGES + " has no line for " + key));
    }

    /** The reason why this kind of server cannot run as a process on this machine; empty if it can. */
    Optional<String> missingProgram() {
        return switch (this) {
            case REDIS -> Optional.empty();
            case ETCD -> missing("etcd", "etcd-server");
            case ZOOKEEPER -> missing(ZooKeeperJars::classPath).or(() -> missing("java", "default-jre-headless"));
            case MYSQL -> missing(MySqlServer::program);
            case MARIADB -> missing("mariadbd", "mariadb-server");
            case POSTGRESQL -> missing(() -> PostgreSqlProcess.program("postgres"));
        };
    }

    private static Optional<String> missing(String program, String debianPackage) {
        return missing(() -> InstalledPrograms.find(program, debianPackage));
    }

    private static Optional<String> missing(Runnable search) {
        try {
            search.run();
            return Optional.empty();
        } catch (IllegalStateException | MissingServer | UncheckedIOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
