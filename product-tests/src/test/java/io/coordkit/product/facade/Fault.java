package io.coordkit.product.facade;

import io.coordkit.product.facade.BankProcess.Command;
import io.coordkit.testkit.server.RedisEndpoint;
import io.coordkit.testkit.server.SqlEndpoint;
import io.coordkit.testkit.server.TcpProxy;
import io.coordkit.testkit.server.TestServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** What goes wrong while the bank works. */
enum Fault {
    KILL {
        @Override
        String cause(Deployment bank) {
            Machine victim = bank.anyMachine();
            victim.close();
            bank.redirectCustomersOf(victim);
            bank.machines.remove(victim);
            bank.startMachine();
            return "kill -9 of a process";
        }
    },
    PAUSE {
        @Override
        String cause(Deployment bank) {
            Machine victim = bank.anyMachine();
            victim.process.pause();
            bank.redirectCustomersOf(victim);
            sleep(BEYOND_LEASES);
            victim.process.resume();
            return "Pause of a process";
        }
    },
    PARTITION {
        @Override
        String cause(Deployment bank) {
            Machine victim = bank.anyMachine();
            victim.network.forEach(TcpProxy::cut);
            bank.redirectCustomersOf(victim);
            sleep(BEYOND_LEASES);
            victim.network.forEach(TcpProxy::mend);
            return "Partition of a process";
        }
    },
    /** The stores execute requests, but the connections end before the replies arrive. */
    CUT_CONNECTIONS {
        @Override
        String cause(Deployment bank) {
            for (int burst = 0; burst < 3; burst++) {
                bank.machines.forEach(machine -> machine.network.forEach(TcpProxy::dropReplies));
                sleep(Duration.ofMillis(300));
                bank.machines.forEach(machine -> machine.network.forEach(TcpProxy::mend));
                sleep(Duration.ofSeconds(1));
            }
            return "Cut connections";
        }
    },
    LOST_ANSWERS {
        @Override
        String cause(Deployment bank) {
            new LostAnswers(decision -> {}).cause(bank, 40);
            return "Lost answers to decisions";
        }
    },
    RESTART_LOCK_STORE {
        @Override
        String cause(Deployment bank) {
            bank.stores.locks.servers().forEach(TestServer::restart);
            return "Restart of the lock store";
        }
    },
    RESTART_NORTH {
        @Override
        String cause(Deployment bank) {
            bank.stores.north.restartPrimary();
            return "Restart of north";
        }
    },
    RESTART_SOUTH {
        @Override
        String cause(Deployment bank) {
            bank.stores.south.restartPrimary();
            return "Restart of south";
        }
    },
    /** As the manual describes it. */
    SWITCHOVER {
        @Override
        String cause(Deployment bank) {
            return "Switchover of " + switchOver(bank, SqlEndpoint::fenceAndPromote);
        }
    },
    /** As tools do it that only set {@code read_only}, so that the old primary keeps its connections. */
    READ_ONLY_SWITCHOVER {
        @Override
        String cause(Deployment bank) {
            return "Switchover of " + switchOver(bank, SqlEndpoint::promote) + " (read_only)";
        }
    },
    STALLED_REPLICA {
        @Override
        String cause(Deployment bank) {
            SqlEndpoint database = bank.stores.failing;
            database.stallReplica();
            sleep(Duration.ofSeconds(20));
            database.resumeReplica();
            return "Stalled replica of " + bank.stores.nameOf(database);
        }
    },
    /** In half of the cases, the primary dies with commits that its replica has never received. */
    FAILOVER {
        @Override
        String cause(Deployment bank) {
            SqlEndpoint database = bank.stores.failing;
            if (bank.random.nextBoolean()) {
                database.stallReplica();
                sleep(Duration.ofSeconds(1));
            }
            database.failOver();
            return "Failover of " + bank.stores.nameOf(database);
        }
    },
    DUMP {
        @Override
        String cause(Deployment bank) {
            try (PlainDump dump = new PlainDump(bank.stores.north.primary(), bank.database)) {
                bank.expect(dump::hasEnded, "The plain dump does not end");
            }
            return "Plain dump of north";
        }
    },
    /** The new primary lacks the locks of a running transfer. */
    REDIS_FAILOVER_IN_TRANSFER {
        @Override
        String cause(Deployment bank) {
            RedisEndpoint redis = bank.stores.locks.redis().orElseThrow();
            redis.promoteReplica();
            duringTransfer(bank, () -> {
                redis.leadToReplica().kill9();
                sleep(BEYOND_GRACE_PERIOD);
            });
            return "Failover of Redis in a transfer";
        }
    },
    REDIS_RESTART_IN_TRANSFER {
        @Override
        String cause(Deployment bank) {
            duringTransfer(bank, () -> {
                bank.stores.locks.servers().forEach(TestServer::restart);
                sleep(BEYOND_GRACE_PERIOD);
            });
            return "Restart of Redis in a transfer";
        }
    };

    /** The faults that must do no harm even without a fence. */
    static final List<Fault> OF_REDIS = List.of(REDIS_FAILOVER_IN_TRANSFER, REDIS_RESTART_IN_TRANSFER);

    private static final Duration BEYOND_GRACE_PERIOD = Duration.ofSeconds(7);

    /** Longer than the locks and leases of {@link Mode#FENCED}. */
    private static final Duration BEYOND_LEASES = Duration.ofSeconds(5);

    /** Returns the title of this fault when it is over. */
    abstract String cause(Deployment bank);

    /** Each of the other faults once, in a random order. */
    static List<Fault> plan(Stores stores, boolean isReadOnlySwitchover, Random random) {
        Stack stack = stores.stack;
        List<Fault> plan = new ArrayList<>(List.of(values()));
        plan.removeAll(OF_REDIS);
        Collections.shuffle(plan, random);
        plan.remove(stack.isMySql() && isReadOnlySwitchover ? SWITCHOVER : READ_ONLY_SWITCHOVER);
        if (!stack.isMySql() || !PlainDump.isInstalled()) {
            plan.remove(DUMP); // that of PostgreSQL blocks no write
        }
        int stall = plan.indexOf(STALLED_REPLICA);
        int failover = plan.indexOf(FAILOVER);
        if (failover < stall) { // a failover leaves no replica
            Collections.swap(plan, stall, failover);
        }
        if (stores.isMariaDb) {
            // If MariaDB crashes in XA PREPARE or XA COMMIT, its binary log can keep what its engine has lost. The
            // replica then stops until an operator helps. So each server crashes only when it has no replica left.
            plan.sort(Comparator.comparing(fault -> fault == RESTART_NORTH || fault == RESTART_SOUTH));
        }
        return plan;
    }

    /** Returns the database's name. */
    private static String switchOver(Deployment bank, Consumer<SqlEndpoint> promotion) {
        SqlEndpoint database = bank.stores.switching;
        duringTransfer(bank, () -> {
            promotion.accept(database);
            database.leadTo(database.second());
            bank.tell(Command.EVICT_CONNECTIONS);
        });
        return bank.stores.nameOf(database);
    }

    /** Causes a fault while a transfer has its locks and has written, but has not prepared yet. */
    private static void duringTransfer(Deployment bank, Runnable fault) {
        Machine slow = bank.anyMachine();
        Instant now = Instant.now();
        slow.tell(Command.HOLD_ONE);
        try {
            bank.expect(
                    () -> slow.eventsSince(now).stream().anyMatch(event -> event.action() == Event.Action.HELD),
                    "Process " + slow.name + " writes in no two-phase commit");
            fault.run();
        } finally {
            slow.tell(Command.GO_ON);
        }
    }

    static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted", e);
        }
    }
}
