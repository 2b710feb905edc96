package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;

/** The position of the lock among the other advice of a method. */
class LockedOrderTest {
    @AfterEach
    void logOut() {
        SecurityContextHolder.clearContext();
    }

    @EnableMethodSecurity
    @EnableCaching
    @EnableAsync(order = 0)
    static class Advice {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Payroll {
        @PreAuthorize("hasRole('ADMIN')")
        @Locked(value = "payroll", atLeast = "1h", atMost = "2h")
        public void run() {}

        @Cacheable("sums")
        @Locked(value = "sum", maxWait = "0s")
        public int sum() {
            return 7;
        }

        @Async
        @Locked("print")
        public void print(@Nullable Hold hold, Consumer<Hold> work) {
            work.accept(Objects.requireNonNull(hold));
        }
    }

    private static void runAsGuest(Payroll payroll) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken("guest", "", "ROLE_GUEST"));
        assertThatThrownBy(payroll::run).isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void lock_comesAfterAccessChecksAndAsync_andBeforeCaches() throws Exception {
        try (LockedApplication application = new LockedApplication(List.of(), Advice.class, Payroll.class)) {
            Payroll payroll = application.bean(Payroll.class);
            runAsGuest(payroll);
            assertThat(application.isFree("payroll")).isTrue();

            assertThat(payroll.sum()).isEqualTo(7);
            Hold other = application.acquire("sum");
            assertThatThrownBy(payroll::sum).isInstanceOf(LockTimeoutException.class);
            other.close();

            CompletableFuture<Boolean> returned = new CompletableFuture<>();
            CompletableFuture<Boolean> held = new CompletableFuture<>();
            payroll.print(null, hold -> held.complete(returned.join() && hold.isHeld()));
            returned.complete(true);
            assertThat(held.get(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void order_canBeSet() {
        try (LockedApplication application =
                new LockedApplication(List.of("coordkit.locked-order=50"), Advice.class, Payroll.class)) {
            runAsGuest(application.bean(Payroll.class));
            assertThat(application.isFree("payroll")).isFalse();
        }
    }
}
