package io.coordkit.testkit.lock;

import io.coordkit.lock.LockStatus;
import io.coordkit.lock.spi.AdminBackend;
import io.coordkit.lock.spi.ReadWriteBackend.Access;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Inspection and forced release, made to break one rule. */
final class FaultyAdmin implements AdminBackend {
    private final AdminBackend admin;
    private final LockFault fault;

    FaultyAdmin(AdminBackend admin, LockFault fault) {
        this.admin = admin;
        this.fault = fault;
    }

    @Override
    public CompletionStage<Optional<LockStatus>> inspect(String name) {
        return admin.inspect(name).thenApply(status -> switch (fault) {
            case L45_NOBODY_EVER_WAITS -> status.map(FaultyAdmin::withoutWaiters);
            case L49_FREE_LOCKS_ARE_HELD_BY_NOBODY -> Optional.of(status.orElse(heldByNobody(name)));
            default -> status;
        });
    }

    @Override
    public Optional<AdminBackend> side(Access access) {
        return admin.side(access).map(side -> new FaultyAdmin(side, fault));
    }

    @Override
    public CompletionStage<List<LockStatus>> holders(String name) {
        return switch (fault) {
            case L49_FREE_LOCKS_ARE_HELD_BY_NOBODY, L73_ONLY_THE_FIRST_READER_IS_SHOWN ->
                AdminBackend.super.holders(name);
            default -> admin.holders(name);
        };
    }

    private static LockStatus withoutWaiters(LockStatus status) {
        return new LockStatus(
                status.name(), status.holder(), status.grant(), status.since(), status.left(), 0, status.revoked());
    }

    private static LockStatus heldByNobody(String name) {
        return new LockStatus(name, "nobody", 1, Optional.empty(), Optional.of(Duration.ZERO), 0, false);
    }

    @Override
    public CompletionStage<List<String>> list(String prefix, int limit) {
        return admin.list(fault == LockFault.L46_THE_LIST_IGNORES_THE_PREFIX ? "" : prefix, limit)
                .thenApply(names -> fault == LockFault.L91_THE_LIST_OMITS_NAMES_WITH_A_PORT
                        ? names.stream().filter(name -> !name.contains(":8080")).toList()
                        : names);
    }

    @Override
    public CompletionStage<Boolean> revoke(LockStatus holder, String reason) {
        return switch (fault) {
            case L47_A_FORCED_RELEASE_IS_IMMEDIATE -> admin.delete(holder);
            case L49_FREE_LOCKS_ARE_HELD_BY_NOBODY, L74_A_FORCED_RELEASE_DOES_NOTHING ->
                CompletableFuture.completedStage(true);
            default -> admin.revoke(holder, reason);
        };
    }

    @Override
    public CompletionStage<Boolean> delete(LockStatus holder) {
        return fault == LockFault.L48_AN_IMMEDIATE_RELEASE_DOES_NOTHING
                ? CompletableFuture.completedStage(true)
                : admin.delete(holder);
    }
}
