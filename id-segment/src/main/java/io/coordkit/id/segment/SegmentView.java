package io.coordkit.id.segment;

import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.RangeCounter;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Shows the ranges of a tag to operators.
 *
 * @param supply empty if no generator runs in this process
 */
record SegmentView(String tag, Supplier<List<RangeCounter>> store, Optional<SegmentSupply> supply, Runnable onClose)
        implements IdView {

    @Override
    public String type() {
        return SEGMENT;
    }

    @Override
    public Optional<Fetched> fetched() {
        return supply.map(SegmentSupply::fetched);
    }

    @Override
    public List<String> problems() {
        return supply.flatMap(SegmentSupply::problem).stream().toList();
    }

    @Override
    public boolean recoversWithStore() {
        return true;
    }

    @Override
    public List<RangeCounter> counters() {
        return store.get();
    }

    @Override
    public void close() {
        onClose.run();
    }
}
