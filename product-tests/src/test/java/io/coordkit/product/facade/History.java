package io.coordkit.product.facade;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.coordkit.product.facade.Event.Action;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** The events of one transfer in all processes, the oldest first. */
record History(List<Event> events) {
    /** What the customer knows in the end. */
    enum Told {
        COMMITTED,
        ABORTED,
        /** An attempt got {@code Unknown}, or no answer at all. */
        UNKNOWN,
        /** Every attempt threw an exception, so none may have had an effect. */
        EXCEPTION
    }

    /** @param events the oldest first; the result is in the order of the transfers' first events */
    static List<History> of(Collection<Event> events) {
        return events.stream()
                .collect(groupingBy(event -> event.transfer().number(), LinkedHashMap::new, toList()))
                .values()
                .stream()
                .map(History::new)
                .toList();
    }

    Transfer transfer() {
        return events.get(0).transfer();
    }

    long count(Action action) {
        return events.stream().filter(event -> event.action() == action).count();
    }

    Optional<Event> first(Action action) {
        return events.stream().filter(event -> event.action() == action).findFirst();
    }

    Told told() {
        if (count(Action.COMMITTED) > 0) {
            return Told.COMMITTED;
        }
        if (count(Action.ABORTED) > 0) {
            return Told.ABORTED;
        }
        return count(Action.UNKNOWN) > 0 || count(Action.CALLED) > count(Action.THREW) ? Told.UNKNOWN : Told.EXCEPTION;
    }
}
