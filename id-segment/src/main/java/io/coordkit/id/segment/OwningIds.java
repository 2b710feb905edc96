package io.coordkit.id.segment;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.IdViews;
import io.coordkit.id.internal.UsedIds;
import java.util.List;
import java.util.function.LongSupplier;

/** A generator that, when closed, also closes the {@link Segments} that were created only for it. */
record OwningIds(IdGenerator ids, Segments segments) implements IdGenerator, IdView.Source {
    @Override
    public String tag() {
        return ids.tag();
    }

    @Override
    public long next() {
        return ids.next();
    }

    @Override
    public void fill(long[] array) {
        ids.fill(array);
    }

    @Override
    public IdView view() {
        return IdViews.of(List.of(ids)).get(0);
    }

    @Override
    public void continueAbove(LongSupplier last) {
        UsedIds.skip(ids, last);
    }

    @Override
    public void startAbove(LongSupplier last) {
        UsedIds.skipIfNew(ids, last);
    }

    @Override
    public void close() {
        segments.close();
    }
}
