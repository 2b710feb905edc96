package io.coordkit.id.snowflake;

import io.coordkit.id.WorkerLeaseSource;
import io.coordkit.id.internal.IdView;
import io.coordkit.id.internal.WorkerReader;
import io.coordkit.id.spi.WorkerRecords;
import io.coordkit.internal.logging.Runbook;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Shows the layout and the worker IDs of a tag to operators.
 *
 * @param renewer empty if no generator runs in this process
 */
record SnowflakeView(
        String tag,
        SnowflakeOptions options,
        Optional<LeaseRenewer> renewer,
        Supplier<WorkerLeaseSource> source,
        Runnable onClose)
        implements IdView {

    @Override
    public String type() {
        return SNOWFLAKE;
    }

    @Override
    public OptionalInt worker() {
        return renewer.stream().mapToInt(running -> running.workerId().worker()).findAny();
    }

    @Override
    public List<String> problems() {
        return renewer
                .flatMap(running -> running.workerId().problem())
                .map(text -> text + ". " + Runbook.IDS.see())
                .stream()
                .toList();
    }

    @Override
    public boolean recoversWithStore() {
        return renewer.filter(running -> running.workerId().needsRestart()).isEmpty();
    }

    @Override
    public Optional<Layout> layout() {
        SnowflakeLayout bits = options.layout();
        return Optional.of(new Layout(bits.toString(), options.expiresAt()));
    }

    @Override
    public List<WorkerRecords.Entry> workers() {
        return source.get() instanceof WorkerReader store ? store.entries(tag, options.window()) : List.of();
    }

    @Override
    public Map<String, Object> decode(long id) {
        SnowflakeId parts = options.inspect(id);
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("time", parts.time());
        values.put("worker", options.layout().workerOfId(id));
        if (options.layout().datacenterBits() > 0) {
            values.put("datacenter", parts.datacenter());
            values.put("machine", parts.machine());
        }
        values.put("sequence", parts.sequence());
        values.put("layout", options.layout().toString());
        values.put("epoch", options.epoch());
        return values;
    }

    @Override
    public void close() {
        onClose.run();
    }
}
