package io.coordkit.benchmarks;

import io.coordkit.benchmarks.Rounds.Work;
import io.coordkit.benchmarks.Rounds.Workers;
import java.lang.reflect.Method;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The workloads of {@link TransferTable}, {@link SagaTable} and {@link TwoPhaseTable}, on any version of Coordkit. They
 * may use only what all compared versions offer.
 */
enum ReleaseLoad {
    TCC("Tcc", 1) {
        @Override
        Workers open(List<String> urls, Deque<AutoCloseable> parts) throws Exception {
            Bank bank = checkedBank(urls.get(0), parts);
            return push(parts, new TccTransfer(bank, bank.pool())).workers();
        }
    },
    SAGAS("Sagas", 1) {
        @Override
        Workers open(List<String> urls, Deque<AutoCloseable> parts) throws Exception {
            return push(parts, new SagaTransfer(checkedBank(urls.get(0), parts)))
                    .workers();
        }
    },
    TWO_PHASE("TwoPhase", 2) {
        @Override
        Workers open(List<String> urls, Deque<AutoCloseable> parts) throws Exception {
            TwoPhaseTransfer transfer = push(parts, new TwoPhaseTransfer(TwoPhaseTransfer.createAccounts(urls)));
            parts.push(() -> transfer.checkBalances(urls));
            return transfer.workers();
        }
    };

    private final String title;
    private final int servers;

    ReleaseLoad(String title, int servers) {
        this.title = title;
        this.servers = servers;
    }

    int servers() {
        return servers;
    }

    /**
     * Starts this workload on a version of Coordkit.
     *
     * @param urls an empty database on each server
     * @param parts gets what the caller must close, from first to last. That also checks the balances
     */
    Workers openOn(ReleaseLoader version, List<String> urls, Deque<AutoCloseable> parts) throws Exception {
        Method open = version.loadClass(ReleaseLoad.class.getName())
                .getDeclaredMethod("openCopy", String.class, List.class, Deque.class);
        open.setAccessible(true);
        Callable<?> once = (Callable<?>) open.invoke(null, name(), urls, parts);
        return thread -> once::call;
    }

    /** Runs in the version's copy of this class. Only types of the JDK are the same in both copies. */
    static Callable<?> openCopy(String name, List<String> urls, Deque<AutoCloseable> parts) throws Exception {
        Work work = valueOf(name).open(urls, parts).of(0);
        return () -> {
            work.once();
            return true;
        };
    }

    abstract Workers open(List<String> urls, Deque<AutoCloseable> parts) throws Exception;

    private static Bank checkedBank(String url, Deque<AutoCloseable> parts) throws Exception {
        Bank bank = push(parts, Bank.create(url));
        parts.push(bank::checkBalances);
        return bank;
    }

    private static <T extends AutoCloseable> T push(Deque<AutoCloseable> parts, T part) {
        parts.push(part);
        return part;
    }

    @Override
    public String toString() {
        return title;
    }
}
