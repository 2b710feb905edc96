package io.coordkit.redis.redisson.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.TlsSettings;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.ThreadFactory;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RScript.ReturnType;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;
import org.redisson.connection.ConnectionManager;

/**
 * Everything that differs between Redisson 3.52 and Redisson 4. This class is compiled against version 4. The JVM links
 * a call when it first runs, so the calls for the other version do no harm.
 */
@SuppressWarnings("deprecation") // Redisson 4 and Netty 4.2 deprecate the calls for their predecessors
final class RedissonVersion {
    private static final int OLDEST_MINOR_OF_THREE = 52;
    private static final boolean IS_THREE =
            Arrays.stream(ReturnType.values()).noneMatch(type -> type.name().equals("LIST"));

    /** The type of a script that returns a list. */
    static final ReturnType LIST = ReturnType.valueOf(IS_THREE ? "MULTI" : "LIST");

    private RedissonVersion() {}

    /** Rejects a version before 3.52. A jar that does not tell its version is accepted. */
    static void requireSupported() {
        String version = IS_THREE ? declaredVersion() : "";
        if (version.matches("3\\.\\d+\\..*") && Integer.parseInt(version.split("\\.", -1)[1]) < OLDEST_MINOR_OF_THREE) {
            throw new ConfigurationException("Coordkit needs Redisson 3.52 or Redisson 4, but the class path has "
                    + version + ". Upgrade Redisson. Or add the dependency io.coordkit:redis-lettuce, and give"
                    + " Coordkit a Redis URI and a setting such as coordkit.locks.client=lettuce");
        }
    }

    /** Reads Maven's file, because the manifest of a shaded jar has the version of the application. */
    private static String declaredVersion() {
        Properties facts = new Properties();
        try (InputStream in =
                Redisson.class.getResourceAsStream("/META-INF/maven/org.redisson/redisson/pom.properties")) {
            if (in != null) {
                facts.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return facts.getProperty("version", "");
    }

    /**
     * Netty 4.1 and 4.2 both have this class. Redisson 4 needs Netty 4.2 only for event loops that it creates itself,
     * so with these it also runs on the Netty of Spring Boot 3.5.
     */
    static EventLoopGroup eventLoops(int count, ThreadFactory threads) {
        return new NioEventLoopGroup(count, threads);
    }

    /**
     * Connects a client that was created with lazy initialization, and blocks meanwhile. The lazy start of Redisson 3
     * hangs if a connection closes during it, for example after a wrong password. So that version starts eagerly.
     */
    static void connect(Redisson redisson) {
        ConnectionManager manager = redisson.getCommandExecutor().getConnectionManager();
        if (IS_THREE) {
            redisson.getServiceManager().getCfg().setLazyInitialization(false);
            manager.connect();
        } else {
            var _ = manager.getEntrySet();
        }
    }

    /** Returns the client's NameMapper. In Redisson 3 that type has another package, so a topic applies it. */
    static UnaryOperator<String> nameMapper(Redisson redisson) {
        if (IS_THREE) {
            return name -> redisson.getTopic(name, StringCodec.INSTANCE)
                    .getChannelNames()
                    .get(0);
        }
        return name -> redisson.getServiceManager().getNameMapper().map(name);
    }

    /** Sets the account in a configuration that already names its servers. */
    static void setLogin(Config config, @Nullable String user, String password) {
        if (IS_THREE) {
            servers(config).setUsername(user).setPassword(password);
        } else {
            config.setUsername(user).setPassword(password);
        }
    }

    /** Sets the certificates in a configuration that already names its servers. */
    static void setTls(Config config, TlsSettings tls) {
        if (IS_THREE) {
            tls.trust().ifPresent(servers(config)::setSslTrustManagerFactory);
            tls.keys().ifPresent(servers(config)::setSslKeyManagerFactory);
        } else {
            tls.trust().ifPresent(config::setSslTrustManagerFactory);
            tls.keys().ifPresent(config::setSslKeyManagerFactory);
        }
    }

    private static BaseConfig<?> servers(Config config) {
        if (config.isClusterConfig()) {
            return config.useClusterServers();
        }
        return config.isSentinelConfig() ? config.useSentinelServers() : config.useSingleServer();
    }
}
