package io.coordkit.ctl.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.doctor.ConfiguredStore.Use;
import io.coordkit.etcd.internal.EtcdAddress;
import io.coordkit.etcd.internal.EtcdCalls;
import io.coordkit.etcd.internal.EtcdConnection;
import io.coordkit.etcd.internal.EtcdFailures;
import io.coordkit.etcd.internal.EtcdVersion;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Checks an etcd cluster. */
final class EtcdChecks {
    private static final int OPERATIONS = 5;
    private static final Duration MIN_LEASE = Duration.ofSeconds(2);

    private EtcdChecks() {}

    static void run(ConfiguredStore store, Checklist list) throws InterruptedException, TimeoutException {
        EtcdAddress address = EtcdAddress.parse(store.uri());
        String keys = store.prefix().path(store.use() == Use.LOCKS ? "ck/" : "ck/ids/");
        String role =
                "give the user's role readwrite on the prefix " + store.prefix().path("ck/");
        try (Client etcd = EtcdConnection.open(address, store.settings(), store.keyStart(), client -> client)) {
            read(etcd, keys, role, list);
            list.check(
                    "rights",
                    "The user may write below " + keys + ", with " + OPERATIONS + " operations at once",
                    () -> write(etcd, keys, role, list));
            list.check(
                    "alarms",
                    "etcd has no alarm",
                    () -> list.await(EtcdCalls.send(etcd.getMaintenanceClient()::listAlarms))
                            .getAlarms()
                            .forEach(
                                    alarm -> list.problem(
                                            "etcd has the alarm " + alarm.getAlarmType() + ", and refuses writes",
                                            "Remove its cause, for NOSPACE with etcdctl compact and defrag. Then run etcdctl alarm disarm")));
            list.check("compaction", "", () -> EtcdHistory.USUAL.check(etcd.getKVClient(), bytes(keys), list));
            list.check("members", "The cluster survives the loss of one member", () -> {
                long voting = list.await(EtcdCalls.send(etcd.getClusterClient()::listMember)).getMembers().stream()
                        .filter(member -> !member.isLearner())
                        .count();
                if (voting < 3) {
                    list.warn("With fewer than three members, etcd stops if one is lost", "Run three or five members");
                }
            });
            if (store.use() == Use.LOCKS && store.ttl().compareTo(MIN_LEASE) < 0) {
                list.check(
                        "ttl",
                        "",
                        () -> list.warn(
                                "The locks of a dead process stay blocked for at least 2 s, which is longer than the ttl",
                                "Set a ttl of 2 s or more"));
            }
            for (URI member : address.endpoints()) {
                String name = "Member " + member.getAuthority();
                list.check("version", name + " has a safe version", () -> {
                    try {
                        EtcdVersion.check(
                                name,
                                list.await(etcd.getMaintenanceClient().statusMember(member.toString()))
                                        .getVersion(),
                                list::warn);
                    } catch (ExecutionException | TimeoutException e) {
                        if (EtcdFailures.isRefusal(e.getCause() == null ? e : e.getCause())) {
                            throw e;
                        }
                        list.unanswered(name + " does not answer");
                    }
                });
            }
        }
    }

    /** The first call may reach a member that is down, or find the connection not yet open. */
    private static void read(Client etcd, String keys, String role, Checklist list)
            throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + list.timeout().toNanos();
        while (true) {
            try {
                list.await(EtcdCalls.send(() -> etcd.getKVClient()
                        .get(
                                bytes(keys),
                                GetOption.builder()
                                        .isPrefix(true)
                                        .withKeysOnly(true)
                                        .withLimit(1)
                                        .build())));
                list.ok("etcd accepts the account");
                return;
            } catch (ExecutionException e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                if (EtcdFailures.isAccountRefused(cause)) {
                    throw new ConfigurationException(
                            "etcd refused a read: " + EtcdFailures.describe(cause, list.timeout())
                                    + ". Correct the user and the password, or " + role);
                }
                if (System.nanoTime() - deadline > 0) {
                    throw EtcdFailures.explain("read", cause, list.timeout());
                }
                Thread.sleep(200);
            }
        }
    }

    /** etcd checks the rights and the size of a transaction also if its condition fails. This one always fails. */
    private static void write(Client etcd, String keys, String role, Checklist list)
            throws InterruptedException, ExecutionException, TimeoutException {
        Op[] writes = IntStream.range(0, OPERATIONS)
                .mapToObj(number -> Op.put(bytes(keys + "doctor/" + number), ByteSequence.EMPTY, PutOption.DEFAULT))
                .toArray(Op[]::new);
        try {
            list.await(EtcdCalls.send(() -> etcd.getKVClient()
                    .txn()
                    .If(new Cmp(bytes(keys), Cmp.Op.LESS, CmpTarget.version(0)))
                    .Then(writes)
                    .commit()));
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (EtcdFailures.isTooLarge(cause)) {
                list.problem(
                        "etcd refuses transactions with " + OPERATIONS + " operations",
                        "Set --max-txn-ops to 128, its default");
            } else if (EtcdFailures.isAccountRefused(cause)) {
                list.problem("The user may not write below " + keys, "In etcd, " + role);
            } else {
                throw e;
            }
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
