package io.coordkit.lock.redis;

import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockOptions;
import io.coordkit.observe.CoordObserver;
import io.coordkit.testkit.internal.LockRestartCases;
import io.coordkit.testkit.server.RedisServer;
import io.coordkit.testkit.server.TestServer;

/** The effect of kill -9 on locks if Redis has no persistence. */
class RedisRestartTest extends LockRestartCases {
    @Override
    protected TestServer startServer() {
        return RedisServer.start();
    }

    @Override
    protected LockClient connect(LockOptions options) {
        return RedisLocks.connect(((RedisServer) server).uri(), options, CoordObserver.NONE);
    }

    /** After a restart, the holder would reclaim its lock (rule L92). */
    @Override
    protected void forgetLocks() {
        ((RedisServer) server).command("FLUSHALL");
    }
}
