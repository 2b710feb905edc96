package io.coordkit.redis.internal;

/** The commands that Coordkit's scripts use for data and time, each with a call that only tests the right to it. */
public enum ScriptCommand {
    TIME(false, ""),
    GET(false, "KEY"),
    PTTL(false, "KEY"),
    HGET(false, "KEY field"),
    HMGET(false, "KEY field"),
    HGETALL(false, "KEY"),
    ZSCORE(false, "KEY member"),
    ZCOUNT(false, "KEY 0 0"),
    ZRANGE(false, "KEY 0 0"),
    ZRANGEBYSCORE(false, "KEY 0 0"),

    // These calls change nothing if the key does not exist.
    SET(true, "KEY value XX"),
    DEL(true, "KEY"),
    PEXPIRE(true, "KEY 1"),
    PEXPIREAT(true, "KEY 1"),
    HDEL(true, "KEY field"),
    ZADD(true, "KEY XX 0 member"),
    ZREM(true, "KEY member"),
    ZPOPMIN(true, "KEY"),

    // Each valid call of these would write. Redis checks the right first, and then rejects the last argument.
    HSET(true, "KEY field value field-without-value"),
    HINCRBY(true, "KEY field no-number");

    private final boolean writes;
    private final String arguments;

    ScriptCommand(boolean writes, String arguments) {
        this.writes = writes;
        this.arguments = arguments;
    }

    boolean writes() {
        return writes;
    }

    /** The call for {@code try-commands.lua}. */
    String trial() {
        return name() + " " + arguments;
    }
}
