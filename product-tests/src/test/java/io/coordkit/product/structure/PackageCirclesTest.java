package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.coordkit.CoordException;
import io.coordkit.ServiceAccess;
import io.coordkit.StepHook;
import io.coordkit.internal.assembly.PartContext;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Forbids new circles between packages. A circle exists if a package uses another one that leads back to it. */
class PackageCirclesTest {
    /**
     * The uses that are part of a circle. Most come from types that the manual shows: a public class calls its
     * internal implementation, which takes public types. Delete an entry when you break its circle.
     */
    private static final String KNOWN = """
            config -> config.internal
            config.internal -> config
            internal.sql -> sql
            lock -> lock.internal.engine lock.spi
            lock.internal -> lock
            lock.internal.engine -> lock lock.internal lock.spi
            lock.spi -> lock lock.internal
            sql -> internal.sql

            outbox -> outbox.internal txn txn.internal
            outbox.internal -> outbox outbox.spi txn txn.internal
            outbox.spi -> outbox
            saga -> saga.internal
            saga.internal -> saga
            saga.spi -> txn txn.internal txn.spi
            txn -> txn.internal txn.spi
            txn.internal -> outbox saga.spi txn txn.spi
            txn.spi -> txn txn.internal

            id -> id.internal id.spi
            id.internal -> id id.spi
            id.spi -> id

            spring -> spring.internal.locked spring.internal.participant
            spring.internal.locked -> spring
            spring.internal.participant -> spring

            txn.core -> txn.core.internal.files txn.core.internal.sql
            txn.core.internal.files -> txn.core
            txn.core.internal.sql -> txn.core

            hibernate -> hibernate.internal
            hibernate.internal -> hibernate

            internal.assembly -> io.coordkit
            io.coordkit -> internal.assembly

            internal.concurrent -> time
            time -> internal.concurrent

            kafka -> kafka.internal
            kafka.internal -> kafka

            samples.checkout -> samples.scenarios
            samples.scenarios -> samples.checkout

            testkit.internal -> testkit.server
            testkit.server -> testkit.internal

            txn.twophase -> txn.twophase.internal.database
            txn.twophase.internal.database -> txn.twophase
            """;

    /** For each package, the packages that it uses, each with one example. */
    private final Map<String, Map<String, Dependency>> uses = new TreeMap<>();

    @Test
    void packages_formOnlyTheKnownCircles() {
        MainCode.uses().filter(use -> !isExempt(use)).forEach(this::add);
        Map<String, String> inCircles = new TreeMap<>();
        uses.forEach((from, targets) -> targets.forEach((to, example) -> {
            if (leadsTo(to, from, new HashSet<>())) {
                inCircles.put(
                        from + " -> " + to, example.getSourceCodeLocation().toString());
            }
        }));
        List<String> known = KNOWN.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.split(" -> ", 2))
                .flatMap(sides -> Stream.of(sides[1].split(" ")).map(to -> sides[0] + " -> " + to))
                .toList();

        assertThat(inCircles.entrySet())
                .filteredOn(use -> !known.contains(use.getKey()))
                .as("Uses in new circles. Move the class that both sides need to the lower package")
                .isEmpty();
        assertThat(known)
                .filteredOn(use -> !inCircles.containsKey(use))
                .as("Uses that are no longer in a circle. Delete them from KNOWN")
                .isEmpty();
    }

    /**
     * All components use a few basic types that share their package with the code that opens the components.
     * If these uses counted, nearly all of {@code coord-api} would be one circle.
     */
    private static boolean isExempt(Dependency use) {
        JavaClass target = use.getTargetClass().getEnclosingClass().orElse(use.getTargetClass());
        return (target.getPackageName().equals("io.coordkit") && target.isAssignableTo(CoordException.class))
                || Stream.of(StepHook.class, ServiceAccess.class, PartContext.class)
                        .anyMatch(target::isEquivalentTo);
    }

    private void add(Dependency use) {
        String from = MainCode.packageOf(use.getOriginClass());
        String to = MainCode.packageOf(use.getTargetClass());
        if (!from.equals(to)) {
            uses.computeIfAbsent(from, first -> new TreeMap<>()).putIfAbsent(to, use);
        }
    }

    private boolean leadsTo(String from, String goal, Set<String> seen) {
        return from.equals(goal)
                || (seen.add(from)
                        && uses.getOrDefault(from, Map.of()).keySet().stream()
                                .anyMatch(next -> leadsTo(next, goal, seen)));
    }
}
