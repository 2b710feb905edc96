package io.coordkit.id.segment;

import io.coordkit.id.internal.IdView;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each thread its own blocks of IDs, so that most calls need no atomic operation. A larger segment (range of
 * fetched IDs) is divided into larger blocks. Virtual threads get single IDs, because there are too many of them and
 * they end too soon to use up a block.
 *
 * <p>A {@link ThreadLocal} keeps the block of each thread. Access to a {@link ThreadLocal} is slower than an atomic
 * operation, so a small array caches the blocks by thread ID. Threads read and write this array without
 * synchronization. This is safe because each block has its owner in a final field, and only the owner takes IDs from
 * the block.
 *
 * <p>If the supply drops its segments, the array is cleared. Each thread then finds that its block is outdated.
 * Thread-safe.
 */
final class StripedIds implements PrefetchedIds {
    private static final int MAX_BLOCK = 1024;
    private static final int BLOCKS_PER_SEGMENT = 64;
    private static final int CACHE_SIZE = 256;

    private final String tag;
    private final SegmentSupply supply;
    private final Runnable onClose;
    private final ThreadLocal<Block> blocks = ThreadLocal.withInitial(() -> new Block(Thread.currentThread()));
    private final @Nullable Block[] cache = new Block[CACHE_SIZE];
    private volatile boolean closed;

    StripedIds(String tag, SegmentSupply supply, Runnable onClose) {
        this.tag = tag;
        this.supply = supply;
        this.onClose = onClose;
        supply.afterLoss(() -> Arrays.fill(cache, null));
    }

    /** The remaining IDs of one thread. No other thread uses them. */
    private static final class Block {
        private final Thread owner;
        private long next;
        private long end;
        private int losses;

        private Block(Thread owner) {
            this.owner = owner;
        }
    }

    @Override
    public String tag() {
        return tag;
    }

    @Override
    public long next() {
        Thread thread = Thread.currentThread();
        Block block = cache[(int) thread.threadId() & (CACHE_SIZE - 1)];
        if (block != null && block.owner == thread && block.next < block.end && !closed) {
            return block.next++;
        }
        return nextUncached(thread);
    }

    private long nextUncached(Thread thread) {
        if (thread.isVirtual()) {
            return supply.next();
        }
        Block block = blocks.get();
        cache[(int) thread.threadId() & (CACHE_SIZE - 1)] = block;
        VarHandle.fullFence(); // so either this thread sees a loss, or that loss clears the entry
        if (remaining(block) == 0 || closed) {
            refill(block);
        }
        return block.next++;
    }

    private long remaining(Block block) {
        return block.losses == supply.losses() ? block.end - block.next : 0;
    }

    private void refill(Block block) {
        if (closed) {
            throw supply.closedException();
        }
        Segment segment = supply.current();
        int size = blockSize(segment);
        int losses = supply.losses();
        long offset = segment.claim(size);
        if (offset >= segment.size()) {
            long deadline = supply.deadline();
            while (offset >= segment.size()) {
                segment = supply.awaitSegment(deadline);
                size = blockSize(segment);
                losses = supply.losses();
                offset = segment.claim(size);
            }
        }
        long end = Math.min(offset + size, segment.size());
        supply.checkSupply(segment, end);
        block.next = segment.id(offset);
        block.end = segment.id(end);
        block.losses = losses;
    }

    private static int blockSize(Segment segment) {
        return (int) Math.max(1, Math.min(MAX_BLOCK, segment.size() / BLOCKS_PER_SEGMENT));
    }

    /**
     * Fills the array, first with the rest of the thread's block. If that rest were issued later, the thread's IDs
     * would not ascend.
     */
    @Override
    public void fill(long[] ids) {
        int filled = 0;
        if (!closed && !Thread.currentThread().isVirtual()) {
            Block block = blocks.get();
            filled = (int) Math.min(ids.length, remaining(block));
            SegmentSupply.ascend(ids, 0, filled, block.next);
            block.next += filled;
        }
        supply.fill(ids, filled);
    }

    @Override
    public void prefetch() {
        supply.prefetch();
    }

    @Override
    public IdView view() {
        return supply.view();
    }

    @Override
    public void continueAbove(LongSupplier last) {
        supply.continueAbove(last.getAsLong(), true);
    }

    @Override
    public void startAbove(LongSupplier last) {
        supply.startAbove(last, true);
    }

    @Override
    public void close() {
        closed = true;
        if (supply.close()) {
            onClose.run();
        }
    }
}
