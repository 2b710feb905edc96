package io.coordkit.product.facade;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** All that has happened in one {@link Deployment}. */
record Stage(List<History> histories, Books books, List<Incident> incidents, List<Finding> findings) {

    /** @param recovered when every process had made new transfers */
    record Incident(String title, Instant began, Instant ended, Instant recovered) {}

    /** The time of the first transfer. */
    Instant began() {
        return histories.isEmpty()
                ? Instant.EPOCH
                : histories.get(0).events().get(0).time();
    }

    /** The earliest transfer that one of these findings names. */
    Optional<History> firstWrong(List<Finding> among) {
        Set<OptionalLong> wrong = among.stream().map(Finding::transfer).collect(Collectors.toSet());
        return histories.stream()
                .filter(history ->
                        wrong.contains(OptionalLong.of(history.transfer().number())))
                .findFirst();
    }
}
