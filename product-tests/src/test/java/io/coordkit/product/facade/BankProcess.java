package io.coordkit.product.facade;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.coordkit.product.facade.Event.Action;
import io.coordkit.product.facade.Transfer.Kind;
import io.coordkit.product.fixtures.Database;
import io.coordkit.txn.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** One process of the {@link Bank}, with tellers that make random transfers. It obeys the lines of its input. */
final class BankProcess {
    static final String STOPPED = "All tellers have stopped";

    private static final int TELLERS = 4;
    private static final int ATTEMPTS = 3;

    enum Command {
        /** A customer has got no answer from another process, and sends the transfer that follows on this line. */
        RESEND,
        /** The next new two-phase commit waits between its writes and its prepare, so that a fault hits it there. */
        HOLD_ONE,
        /** That commit continues. */
        GO_ON,
        /** The manual's step after a switchover. */
        EVICT_CONNECTIONS,
        /** The tellers finish their transfers. Coordkit stays open. */
        STOP
    }

    private final Mode mode;
    private final Journal journal;
    private final HikariDataSource pool = new HikariDataSource();
    private final Bank bank;
    private final Queue<Transfer> resent = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean holdsNextBody = new AtomicBoolean();
    private final Semaphore goOn = new Semaphore(0);
    private volatile boolean isStopping;

    private BankProcess(Mode mode, Stack stack, Journal journal, String lockUri, String north, String south) {
        this.mode = mode;
        this.journal = journal;
        pool.setJdbcUrl(north);
        bank = new Bank(mode, stack, journal, lockUri, pool, Database.xa(north), Database.xa(south));
    }

    /** The arguments are the mode, the folder, a name, a seed, the lock URI, the URLs of both databases, and the stack. */
    public static void main(String[] args) {
        try {
            Journal journal = new Journal(Path.of(args[1]), args[2]);
            new BankProcess(Mode.valueOf(args[0]), Stack.valueOf(args[7]), journal, args[4], args[5], args[6])
                    .serve(new Random(Long.parseLong(args[3])));
        } catch (IOException | InterruptedException | RuntimeException e) {
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(1); // also when the test has died
        }
    }

    private void serve(Random seeds) throws IOException, InterruptedException {
        List<Thread> tellers = Stream.generate(() -> new Random(seeds.nextLong()))
                .limit(TELLERS)
                .map(random -> new Thread(() -> work(random)))
                .toList();
        tellers.forEach(Thread::start);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", 2);
            switch (Command.valueOf(words[0])) {
                case RESEND -> resent.add(Transfer.parse(words[1]));
                case HOLD_ONE -> holdsNextBody.set(true);
                case GO_ON -> goOn.release();
                case EVICT_CONNECTIONS -> pool.getHikariPoolMXBean().softEvictConnections();
                case STOP -> {
                    isStopping = true;
                    for (Thread teller : tellers) {
                        teller.join();
                    }
                    System.out.println(STOPPED);
                }
            }
        }
    }

    private void work(Random random) {
        while (!isStopping) {
            Fault.sleep(Duration.ofMillis(random.nextInt(100)));
            try {
                Transfer waiting = resent.poll();
                send(waiting == null ? order(random) : waiting, waiting == null, random);
            } catch (RuntimeException e) {
                System.out.println("A teller got no ID: " + e);
            }
        }
    }

    /** Without a fence, two-phase commit would overwrite TCC's confirms, which no lock covers. So they share no account. */
    private Transfer order(Random random) {
        List<Integer> north = Books.NORTH;
        int half = north.size() / 2;
        boolean isShared = mode == Mode.FENCED;
        Kind kind = random.nextBoolean() ? Kind.TCC : Kind.TWO_PHASE;
        List<Integer> ours = kind == Kind.TCC ? north.subList(0, half) : north.subList(half, north.size());
        int one = any(isShared ? north : ours, random);
        List<Integer> others = kind == Kind.TWO_PHASE ? Books.SOUTH : isShared ? north : ours;
        int other = any(others.stream().filter(account -> account != one).toList(), random);
        long cents = random.nextInt(20) == 0 ? Books.SUM + 1 : 1 + random.nextInt(100); // some are too large
        return random.nextBoolean() ? bank.order(kind, one, other, cents) : bank.order(kind, other, one, cents);
    }

    private static int any(List<Integer> accounts, Random random) {
        return accounts.get(random.nextInt(accounts.size()));
    }

    /** Most customers retry until there is a decision. One in ten misses that answer, and retries too. */
    private void send(Transfer transfer, boolean isNew, Random random) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            boolean isDecided = isDecided(transfer, random.nextBoolean(), isNew && attempt == 1);
            if (random.nextInt(10) >= (isDecided ? 1 : 7)) {
                return;
            }
            Fault.sleep(Duration.ofMillis(random.nextInt(200)));
        }
    }

    private boolean isDecided(Transfer transfer, boolean isLeased, boolean isFirstAttempt) {
        Runnable afterWrites = () -> {
            if (isFirstAttempt && holdsNextBody.getAndSet(false)) {
                journal.write(Action.HELD, transfer, "before its prepare");
                goOn.acquireUninterruptibly();
            }
        };
        journal.write(Action.CALLED, transfer, "");
        try {
            return !(bank.transfer(transfer, isLeased, afterWrites) instanceof Outcome.Unknown);
        } catch (RuntimeException | InterruptedException e) {
            journal.write(Action.THREW, transfer, e.toString());
            return false;
        }
    }
}
