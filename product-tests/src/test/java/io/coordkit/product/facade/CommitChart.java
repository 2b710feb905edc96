package io.coordkit.product.facade;

import io.coordkit.product.facade.Stage.Incident;
import io.coordkit.product.facade.Transfer.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A picture in SVG of the commits in each second, with the faults marked. */
final class CommitChart {
    private static final int LEFT = 56;
    private static final int RIGHT = 770;
    private static final int TOP = 215;
    private static final int BOTTOM = 400;
    private static final String HEAD = """
            <svg xmlns="http://www.w3.org/2000/svg" width="840" height="470" viewBox="0 0 840 470" role="img">
              <title>Commits per second, with the faults marked</title>
              <style>
                text { font: 13px Helvetica, Arial, sans-serif; fill: #17232e; }
                .page { fill: #fbfcfd; stroke: #c9d3dc; }
                .fault { fill: #fbd9d5; }
                .tcc { fill: #1c4f82; }
                .two-phase { fill: #6fb1e3; }
                .grid { stroke: #c9d3dc; }
                .name { font-weight: bold; }
              </style>
              <rect class="page" x="0.5" y="0.5" width="839" height="469" rx="8"/>""";

    private final Stage stage;
    private final StringBuilder svg = new StringBuilder(HEAD + "\n");
    private final int[] tcc;
    private final int[] twoPhase;
    private final int ceiling;

    CommitChart(Stage stage) {
        this.stage = stage;
        List<Event> commits = stage.histories().stream()
                .flatMap(history -> history.first(Event.Action.COMMITTED).stream())
                .toList();
        double last = Stream.concat(
                        commits.stream().map(Event::time),
                        stage.incidents().stream().map(Incident::recovered))
                .mapToDouble(this::second)
                .max()
                .orElse(0);
        tcc = new int[(int) last + 1];
        twoPhase = new int[tcc.length];
        for (Event commit : commits) {
            (commit.transfer().kind() == Kind.TCC ? tcc : twoPhase)[(int) second(commit.time())]++;
        }
        int most = IntStream.range(0, tcc.length)
                .map(i -> tcc[i] + twoPhase[i])
                .max()
                .orElse(0);
        ceiling = (most / 20 + 1) * 20;
    }

    String svg(String title) {
        add("<text class='name' x='%d' y='26'>Commits per second: %s</text>", LEFT, title);
        stage.incidents().forEach(this::mark);
        axes();
        area(
                "two-phase",
                IntStream.range(0, tcc.length).map(i -> tcc[i] + twoPhase[i]).toArray());
        area("tcc", tcc);
        legend(LEFT, "tcc", Kind.TCC.title);
        legend(LEFT + 70, "two-phase", Kind.TWO_PHASE.title);
        legend(LEFT + 220, "fault", "Fault");
        return svg + "</svg>\n";
    }

    private void mark(Incident fault) {
        double from = x(second(fault.began()));
        double width = Math.max(2, x(second(fault.ended())) - from);
        add("<rect class='fault' x='%.1f' y='%d' width='%.1f' height='%d'/>", from, TOP, width, BOTTOM - TOP);
        add("<text transform='translate(%.1f %d) rotate(-55)'>%s</text>", from + 5, TOP - 4, fault.title());
    }

    private void axes() {
        for (int commits = 0; commits <= ceiling; commits += ceiling / 4) {
            add("<path class='grid' d='M%d %.1fH%d'/>", LEFT, y(commits), RIGHT);
            add("<text x='%d' y='%.1f' text-anchor='end'>%d</text>", LEFT - 8, y(commits) + 4, commits);
        }
        for (int second = 0; second <= tcc.length; second += (tcc.length / 120 + 1) * 10) {
            add("<text x='%.1f' y='%d' text-anchor='middle'>%d s</text>", x(second), BOTTOM + 20, second);
        }
    }

    private void area(String style, int[] commits) {
        StringBuilder steps = new StringBuilder();
        for (int second = 0; second < commits.length; second++) {
            steps.append(String.format(Locale.ROOT, "V%.1fH%.1f", y(commits[second]), x(second + 1)));
        }
        add("<path class='%s' d='M%d %d%sV%dZ'/>", style, LEFT, BOTTOM, steps, BOTTOM);
    }

    private void legend(int x, String style, String text) {
        add("<rect class='%s' x='%d' y='440' width='12' height='12'/>", style, x);
        add("<text x='%d' y='451'>%s</text>", x + 18, text);
    }

    private double second(Instant time) {
        return Duration.between(stage.began(), time).toMillis() / 1000.0;
    }

    private double x(double second) {
        return LEFT + second * (RIGHT - LEFT) / tcc.length;
    }

    private double y(int commits) {
        return BOTTOM - (double) commits * (BOTTOM - TOP) / ceiling;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private void add(String element, Object... values) {
        svg.append("  ").append(String.format(Locale.ROOT, element, values)).append('\n');
    }
}
