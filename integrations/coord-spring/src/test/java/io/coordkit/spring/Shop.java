package io.coordkit.spring;

import static io.coordkit.testkit.internal.RawType.raw;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.id.IdGenerator;
import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.spring.Locked.IfBusy;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.Operation;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application with the starter. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@Import({Shop.Sales.class, Shop.Jobs.class})
class Shop {

    /** Refuses orders for nothing. */
    @Bean
    BranchEndpoint stock() {
        return call -> CompletableFuture.completedFuture(
                call.operation() == Operation.TRY && call.payload().size() == 0
                        ? new RefusedException("sold out").toReply()
                        : new BranchReply.Done());
    }

    /** Leads to another service. */
    @Bean(destroyMethod = "shutdownNow")
    ManagedChannel inventoryChannel(@Value("${inventory.port}") int port) {
        return Grpc.newChannelBuilderForAddress("localhost", port, InsecureChannelCredentials.create())
                .build();
    }

    static class Sales {
        private final LockClient locks;
        private final IdGenerator ids;
        private final Tcc tcc;
        private final JdbcTemplate database;

        Sales(LockClient locks, @Qualifier("order") IdGenerator ids, Tcc tcc, JdbcTemplate database) {
            this.locks = locks;
            this.ids = ids;
            this.tcc = tcc;
            this.database = database;
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NESTED)
        public void inNestedTransaction(Runnable work) {
            work.run();
        }

        /** Returns whether the lock was still held after the commit, and the token of the hold. */
        @Locked("sku:#{#sku}")
        @Transactional
        public CommitSeen sell(String sku, @Nullable Hold hold) {
            CommitSeen seen = new CommitSeen(Objects.requireNonNull(hold).token());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    seen.lockedAfterCommit.set(isLocked("sku:" + sku));
                }
            });
            return seen;
        }

        private boolean isLocked(String name) {
            try {
                return locks.admin().inspect(name).isPresent();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Locked(value = "sku:#{#sku}", ifBusy = IfBusy.SKIP, maxWait = "0s")
        public Optional<String> sellIfFree(String sku) {
            return Optional.of(sku);
        }

        @Transactional
        public Outcome<Long> order(String content) throws InterruptedException {
            long id = ids.next();
            database.update("INSERT INTO orders VALUES (?)", id);
            return tcc.begin("order-" + id).run(tx -> {
                tx.enlist(raw("stock"), content.getBytes(UTF_8));
                return id;
            });
        }
    }

    /** What a transaction has seen when it was committed. */
    static final class CommitSeen {
        final long token;
        final AtomicReference<Boolean> lockedAfterCommit = new AtomicReference<>(false);

        CommitSeen(long token) {
            this.token = token;
        }
    }

    static class Jobs {
        private final LockClient locks;
        private final CompletableFuture<Boolean> lockedAtFirstRun = new CompletableFuture<>();

        Jobs(LockClient locks) {
            this.locks = locks;
        }

        public CompletableFuture<Boolean> lockedAtFirstRun() {
            return lockedAtFirstRun;
        }

        @Scheduled(fixedDelay = 100)
        @Locked("report")
        public void report() throws InterruptedException {
            lockedAtFirstRun.complete(locks.admin().inspect("report").isPresent());
        }

        /** Returns the name of its lock, which stays taken. */
        @Locked(value = "#{#name}", atLeast = "1m", atMost = "2m")
        public String runBriefly(String name) {
            return name;
        }
    }
}
