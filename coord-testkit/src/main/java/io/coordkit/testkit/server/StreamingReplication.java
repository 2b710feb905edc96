package io.coordkit.testkit.server;

import static io.coordkit.testkit.server.SqlEndpoint.run;

import java.time.Duration;

/** The replication of PostgreSQL. */
final class StreamingReplication implements Replication {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String RELOAD = "SELECT pg_reload_conf()";

    static String connectionTo(SqlServer primary) {
        return "host=127.0.0.1 port=%d user=%s password=%s"
                .formatted(primary.port(), PostgreSqlServer.USER, PostgreSqlServer.PASSWORD);
    }

    /** The standby has copied the primary's settings before, so it waits for nobody after its promotion. */
    static void enableSynchronous(SqlServer primary) {
        run(primary, "ALTER SYSTEM SET synchronous_standby_names = '*'", RELOAD);
        await(primary, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'", "a synchronous standby");
    }

    @Override
    public String grantAccess(SqlServer primary, String database, String url) {
        return url;
    }

    @Override
    public void awaitReplicated(SqlServer primary, SqlServer replica) {
        String position = run(primary, "SELECT pg_current_wal_flush_lsn()");
        await(replica, "SELECT (pg_last_wal_replay_lsn() >= '" + position + "')::INT", "the changes of " + primary);
    }

    @Override
    public void stall(SqlServer replica) {
        run(replica, "ALTER SYSTEM SET primary_conninfo = ''", RELOAD);
        await(replica, "SELECT 1 - count(*) FROM pg_stat_wal_receiver", "the end of its replication");
    }

    @Override
    public void resume(SqlServer replica, SqlServer primary) {
        run(replica, "ALTER SYSTEM SET primary_conninfo = '" + connectionTo(primary) + "'", RELOAD);
    }

    @Override
    public void afterRestart(SqlServer primary, SqlServer replica) {
        awaitReplicated(primary, replica); // the standby reconnects by itself
    }

    @Override
    public boolean hasWaitingCommit(SqlServer primary) {
        return !run(primary, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                .equals("0");
    }

    @Override
    public void promote(SqlServer replica) {
        run(replica, "SELECT pg_promote()");
    }

    @Override
    public void forgetPrimary(SqlServer promoted) {
        // The promotion has done that.
    }

    @Override
    public void demote(SqlServer primary, SqlServer replica) {
        run(primary, "ALTER SYSTEM SET default_transaction_read_only = on", RELOAD);
        await(primary, "SELECT current_setting('transaction_read_only')::BOOL::INT", "its new settings");
        awaitReplicated(primary, replica);
    }

    @Override
    public void fence(SqlServer primary, SqlServer replica) {
        String signal = run(primary, "SHOW data_directory") + "/standby.signal"; // read at the next start
        run(primary, "COPY (SELECT WHERE false) TO '" + signal + "'");
        awaitReplicated(primary, replica); // a shutdown waits only for a standby that is connected
        primary.stop();
    }

    @Override
    public void rejoin(SqlServer fenced, SqlServer primary) {
        fenced.restart();
        resume(fenced, primary);
        awaitReplicated(primary, fenced);
    }

    /** Waits until a query returns 1. */
    private static void await(SqlServer server, String query, String what) {
        Await.until(() -> run(server, query).equals("1"), TIMEOUT, server + " to have " + what);
    }
}
