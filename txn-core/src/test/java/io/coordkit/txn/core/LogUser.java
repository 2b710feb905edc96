package io.coordkit.txn.core;

import io.coordkit.txn.Payload;
import io.coordkit.txn.spi.Decision;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnLog;
import io.coordkit.txn.spi.TxnProposal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Uses a transaction log with the classes of its own class loader, which may be those of a release. Parameters
 * and results are JDK types only: a data source or directory, and a command in words.
 */
public final class LogUser implements BiFunction<Object, String, List<String>> {
    private static final Duration LONG = Duration.ofMinutes(10);

    /** For reflection. */
    public LogUser() {}

    @Override
    public List<String> apply(Object store, String command) {
        String[] words = command.split(" ", -1);
        try (TxnLog log =
                store instanceof DataSource database ? SqlTxnLog.using(database) : FileTxnLog.open((Path) store)) {
            return switch (words[0]) {
                case "open" -> List.of();
                case "commit" -> {
                    TxnBranch branch = new TxnBranch("1", "stock", payload(words[1]));
                    yield List.of(log.decide(new TxnProposal(
                                    words[1], Decision.COMMIT, log.now().plus(LONG), "gone/1", List.of(branch)))
                            .toString());
                }
                case "find" ->
                    log.find(words[1]).stream()
                            .flatMap(found -> Stream.of(
                                    found.toString(),
                                    "whole: "
                                            + found.branches().get(0).payload().equals(payload(words[1]))))
                            .toList();
                case "claim" ->
                    log.claim(log.join(words[1], LONG).coordinator(), 100).stream()
                            .map(claimed -> claimed.gid() + " " + claimed.epoch())
                            .sorted()
                            .toList();
                case "leave" -> {
                    log.join(words[1], Duration.ofMillis(1));
                    yield List.of();
                }
                case "finish" -> {
                    log.finish(List.of(words[1]));
                    yield List.of(log.status(words[1]).orElseThrow().state().name());
                }
                default -> throw new IllegalArgumentException(command);
            };
        }
    }

    /** Larger than what databases store inside a row. */
    private static Payload payload(String gid) {
        byte[] bytes = new byte[20_000];
        Arrays.fill(bytes, (byte) gid.hashCode());
        return Payload.of(bytes);
    }
}
