package io.coordkit.lock.redlock;

import io.coordkit.redis.internal.ArrivalOrder;
import io.coordkit.redis.internal.RedisScript;

/** All Lua scripts that run on the nodes. */
record NodeScripts(
        RedisScript inspect,
        RedisScript vote,
        RedisScript renew,
        RedisScript keep,
        RedisScript restore,
        RedisScript withdraw,
        RedisScript abandon,
        RedisScript status,
        RedisScript revoke) {

    static NodeScripts load() {
        String fitness = "fitness";
        return new NodeScripts(
                script(fitness, "inspect"),
                ArrivalOrder.FUNCTIONS.followedBy(script(fitness, "vote")),
                script(fitness, "vote-again", "renew"),
                script(fitness, "keep"),
                script(fitness, "vote-again", "restore"),
                script("withdraw"),
                ArrivalOrder.FUNCTIONS.followedBy(script("abandon")),
                script("admin-inspect"),
                script("admin-revoke"));
    }

    private static RedisScript script(String... names) {
        return RedisScript.load(NodeScripts.class, names);
    }
}
