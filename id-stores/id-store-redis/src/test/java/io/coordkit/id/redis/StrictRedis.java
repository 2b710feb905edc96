package io.coordkit.id.redis;

import io.coordkit.testkit.server.RedisServer;

/** A Redis server that requires a password. */
final class StrictRedis {
    static final String PASSWORD = "the-right-one";

    private StrictRedis() {}

    static RedisServer start() {
        RedisServer server = RedisServer.start();
        server.command("CONFIG", "SET", "requirepass", PASSWORD);
        return server;
    }

    static String uri(RedisServer server, String password) {
        return server.uri().replace("redis://", "redis://default:" + password + "@");
    }
}
