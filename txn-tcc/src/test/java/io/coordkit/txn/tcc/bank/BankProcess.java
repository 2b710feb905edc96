package io.coordkit.txn.tcc.bank;

import static io.coordkit.testkit.internal.RawType.raw;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.CoordException;
import io.coordkit.testkit.TestSize;
import io.coordkit.txn.Codec;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.core.LogInquiries;
import io.coordkit.txn.core.RetrySchedule;
import io.coordkit.txn.core.SqlTxnLog;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.tcc.GuardedParticipant;
import io.coordkit.txn.tcc.TccCoordinator;
import io.coordkit.txn.tcc.chains.ParentService;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.JdbiException;

/**
 * A process with a coordinator on a shared log, and with the participants of two or more banks. It makes transfers from
 * one bank to one or two others, and prints each outcome. A third of the credits go through a broker, as the child of
 * its try. On {@code rest} it stops and prints the same word; on {@code work} it continues.
 */
final class BankProcess {
    static final Duration LEASE = Duration.ofSeconds(2);
    /** For tests with a database that works. */
    static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    private static final int CLIENTS = 4;
    private static final ParticipantType<String, Void> BROKER = ParticipantType.of("broker", Codec.text());
    /** Saves processor time. The pause is inside the transaction, so that faults still hit open transactions. */
    private static final Duration PAUSE = Duration.ofMillis(TestSize.of(80, 0));

    private final String name;
    private final int banks;
    private final int accounts;
    private final Tcc tcc;
    private final AtomicInteger number = new AtomicInteger();
    /** One permit for each client. Taking all permits shows that no client is working. */
    private final Semaphore working = new Semaphore(CLIENTS, true);

    private BankProcess(String name, int banks, int accounts, Tcc tcc) {
        this.name = name;
        this.banks = banks;
        this.accounts = accounts;
        this.tcc = tcc;
    }

    /**
     * Arguments: the coordinator's name, the prefix of its gids, the number of accounts in each bank, and the URLs of
     * the log and the banks.
     */
    public static void main(String[] args) throws IOException {
        // All failures here are caused on purpose.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        BankProcess process = open(args);
        System.out.println("open");
        for (int client = 0; client < CLIENTS; client++) {
            new Thread(process::transferForEver, "client-" + client).start();
        }
        process.obey();
    }

    private static BankProcess open(String[] args) {
        int banks = args.length - 4;
        int accounts = Integer.parseInt(args[2]);
        while (true) {
            try {
                TxnLog log = SqlTxnLog.using(pool(args[3], SHORT_TIMEOUT));
                TccCoordinator.Builder builder = TccCoordinator.builder()
                        .log(log)
                        .name(args[0])
                        .lease(LEASE)
                        .callTimeout(Duration.ofSeconds(2))
                        .maxAttempts(100_000)
                        .retry(RetrySchedule.DEFAULTS.withWaits(Duration.ofMillis(20), Duration.ofMillis(500)));
                CompletableFuture<ParentService> broker = new CompletableFuture<>();
                Map<String, BranchEndpoint> all = new HashMap<>();
                for (int bank = 0; bank < banks; bank++) {
                    all.put(
                            participant(bank),
                            bank(
                                    bank,
                                    args[4 + bank],
                                    SHORT_TIMEOUT,
                                    accounts,
                                    log,
                                    inquiry -> broker.thenCompose(
                                            open -> open.tcc().inquiries().ask(inquiry))));
                }
                broker.complete(broker(args, all, log));
                all.forEach(builder::participant);
                builder.participant(BROKER.name(), broker.join());
                return new BankProcess(args[1], banks, accounts, builder.open());
            } catch (CoordException | JdbiException e) {
                // The database is down at the moment.
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }
    }

    /**
     * Its guard is in the database of the log, and its own log in that of the first bank. A request begins with the
     * bank.
     */
    private static ParentService broker(String[] args, Map<String, BranchEndpoint> banks, TxnLog log) {
        return ParentService.open(
                pool(args[3], SHORT_TIMEOUT),
                pool(args[4], SHORT_TIMEOUT),
                args[0],
                BROKER,
                ParentService.trying((step, request) -> {
                    String[] bankAndCredit = request.split(" ", 2);
                    return step.callChild(ParticipantType.of(bankAndCredit[0], Codec.text()), bankAndCredit[1]);
                }),
                banks,
                Map.of("default", LogInquiries.on(log)));
    }

    private void obey() throws IOException {
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            if (order.equals("rest")) {
                working.acquireUninterruptibly(CLIENTS);
                System.out.println("rest");
            } else {
                working.release(CLIENTS);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private void transferForEver() {
        try {
            while (true) {
                working.acquire();
                try {
                    transfer(name + "-" + number.incrementAndGet());
                } catch (LogUnavailableException e) {
                    // The log's database is down at the moment.
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                } finally {
                    working.release();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void transfer(String gid) throws InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int from = random.nextInt(banks);
        int amount = random.nextInt(2, 300);
        boolean split = banks > 2 && random.nextInt(3) == 0;
        Outcome<String> outcome = tcc.begin(gid).run(tx -> {
            tx.enlist(raw(participant(from)), BankAccounts.payload("out", random.nextInt(accounts), amount));
            LockSupport.parkNanos(PAUSE.toNanos());
            int part = split ? amount / 2 : amount;
            if (split) {
                tx.enlist(
                        raw(participant((from + 2) % banks)),
                        BankAccounts.payload("in", random.nextInt(accounts), amount - part));
            }
            String to = participant((from + 1) % banks);
            byte[] credit = BankAccounts.payload("in", random.nextInt(accounts), part);
            return random.nextInt(3) == 0
                    ? tx.enlist(BROKER, to + " " + new String(credit, StandardCharsets.US_ASCII))
                    : tx.enlist(raw(to), credit);
        });
        System.out.println(gid + " " + outcome.getClass().getSimpleName());
    }

    private static String participant(int bank) {
        return "bank-" + bank;
    }

    /** @param connectionTimeout how long to wait for a connection */
    static GuardedParticipant bank(int bank, String url, Duration connectionTimeout, int accounts, TxnLog log) {
        return bank(bank, url, connectionTimeout, accounts, log, _ -> new CompletableFuture<>());
    }

    private static GuardedParticipant bank(
            int bank, String url, Duration connectionTimeout, int accounts, TxnLog log, InquiryEndpoint broker) {
        HikariDataSource pool = pool(url, connectionTimeout);
        Codec<String[]> payloads = Codec.of(words -> Codec.text().write(String.join(" ", words)), BankAccounts::read);
        return GuardedParticipant.on(
                        pool,
                        ParticipantType.of(participant(bank), payloads),
                        new BankAccounts(Jdbi.create(pool), accounts))
                .reservationTtl(Duration.ofMillis(500))
                .asks("default", LogInquiries.on(log))
                .asks("middle", broker)
                .open();
    }

    static HikariDataSource pool(String url, Duration connectionTimeout) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMaximumPoolSize(10);
        config.setMinimumIdle(0);
        config.setConnectionTimeout(connectionTimeout.toMillis());
        config.setInitializationFailTimeout(-1);
        return new HikariDataSource(config);
    }
}
