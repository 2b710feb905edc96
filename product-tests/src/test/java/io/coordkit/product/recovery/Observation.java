package io.coordkit.product.recovery;

import io.coordkit.product.recovery.WholeShop.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a {@link Deployment} has done during some seconds. */
final class Observation {
    private static final Pattern LEVEL = Pattern.compile("^(threads) (\\d+)");
    private static final Pattern COMPLAINT = Pattern.compile("^(failed|\\S+ (WARN|ERROR)) ");

    /** Failed calls, kinds of calls without a success, and warnings. */
    final List<String> complaints = new ArrayList<>();

    private final Map<String, IntSummaryStatistics> levels = new TreeMap<>();

    /** Also covers what the instances have printed since the last observation. */
    static Observation of(Deployment shop, Duration time) throws InterruptedException {
        Observation seen = new Observation();
        for (int second = 0; second < time.toSeconds(); second++) {
            TimeUnit.SECONDS.sleep(1);
            seen.note("busy sessions", shop.busySessions());
        }
        shop.instances.forEach(seen::read);
        return seen;
    }

    private void read(Instance instance) {
        List<String> lines = instance.newLines();
        for (String line : lines) {
            Matcher level = LEVEL.matcher(line);
            if (level.find()) {
                note(instance + ": " + level.group(1), Integer.parseInt(level.group(2)));
            } else if (COMPLAINT.matcher(line).find()) {
                complaints.add(instance + ": " + line);
            }
        }
        for (Call call : Call.values()) {
            for (String success : List.of("ok worker " + call, "ok rate " + call)) {
                if (!lines.contains(success)) {
                    complaints.add(instance + " lacks: " + success);
                }
            }
        }
    }

    private void note(String level, int value) {
        levels.computeIfAbsent(level, any -> new IntSummaryStatistics()).accept(value);
    }

    /** The levels of threads and connections that have stayed more than a quarter above their usual ones. */
    List<String> levelsAbove(Observation usual) {
        List<String> raised = new ArrayList<>();
        usual.levels.forEach((name, before) -> {
            int least = levels.getOrDefault(name, new IntSummaryStatistics()).getMin();
            if (least > before.getMax() * 1.25) {
                raised.add(name + ": " + least + ", but usually at most " + before.getMax());
            }
        });
        return raised;
    }
}
