package io.coordkit.ctl.doctor;

import io.coordkit.ConfigurationException;
import io.coordkit.ctl.doctor.Finding.Level;
import io.coordkit.internal.logging.SecretMasking;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the checks of one store, and collects their findings. One thread checks, and another one may read. */
final class Checklist {
    private static final String CONNECTION = "connection";
    private static final String VALUES = "values";

    /** The messages of the start end with their remedy, which begins with one of these words. */
    private static final Pattern REMEDY = Pattern.compile("(?<!\\.\\.)[.;] (?=(?:[Aa]dd|Apply|Connect|Convert|Correct"
            + "|Create|Give|Grant|Make|Name|Raise|Remove|Run|Set|Shorten|Stop|Switch|Use|Write) )");

    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

    private final List<Finding> findings = new CopyOnWriteArrayList<>();
    private final String part;
    private final String store;
    private final Duration timeout;
    private volatile String current = CONNECTION;

    /** Asks a store. Its libraries declare all kinds of exceptions. */
    interface Check {
        void run() throws Exception;
    }

    Checklist(String part, String store, Duration timeout) {
        this.part = part;
        this.store = SecretMasking.hide(store);
        this.timeout = timeout;
    }

    List<Finding> findings() {
        return List.copyOf(findings);
    }

    /** Whether this list is about a store of that component, and has found that the store cannot be opened. */
    boolean isUnusableFor(String whole) {
        return (part.equals(whole) || part.startsWith(whole + ".floor"))
                && findings.stream()
                        .anyMatch(each -> each.level() != Level.OK
                                && (each.check().equals(CONNECTION)
                                        || each.check().equals(VALUES)));
    }

    /** The maximum wait for one answer. */
    Duration timeout() {
        return timeout;
    }

    <T> T await(CompletionStage<T> answer) throws InterruptedException, ExecutionException, TimeoutException {
        return answer.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs the code that reads the settings of a component and checks them. */
    void read(Check all) {
        attempt(VALUES, all, reason -> split(Level.PROBLEM, reason));
    }

    /** Runs the code that connects to the store and checks it. */
    void connect(Check all) {
        attempt(CONNECTION, all, this::unanswered);
    }

    /**
     * Runs one check. What would stop the start of the application is a problem. After any other failure, the check
     * counts as not made.
     *
     * @param fine the finding if the check reports none
     */
    void check(String name, String fine, Check check) {
        int before = findings.size();
        attempt(
                name,
                check,
                reason -> unchecked(reason, "Repeat this with an account that may ask, or check it by hand"));
        if (findings.size() == before) {
            ok(fine);
        }
    }

    private void attempt(String name, Check check, Consumer<String> failed) {
        current = name;
        try {
            check.run();
        } catch (ConfigurationException e) {
            split(Level.PROBLEM, reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failed.accept(reason(e));
        } catch (Exception | LinkageError e) { // no failure may stop the other checks
            failed.accept(reason(e));
        }
    }

    private String reason(Throwable failure) {
        if (failure instanceof TimeoutException || failure instanceof InterruptedException) {
            return "No answer within " + timeout.toSeconds() + " s";
        }
        return failure instanceof ExecutionException && failure.getCause() != null
                ? reason(failure.getCause())
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    /** Compares the store's clock with that of this machine. The time that the answer takes does not count. */
    void clock(Callable<Instant> ofStore) {
        check("clock", "The clock agrees with that of this machine", () -> {
            Instant before = Instant.now();
            Instant time = ofStore.call();
            if (time.isBefore(before.minus(CLOCK_TOLERANCE))
                    || time.isAfter(Instant.now().plus(CLOCK_TOLERANCE))) {
                warn(
                        "The clock differs from that of this machine by about "
                                + Duration.between(before, time).abs().toSeconds() + " s",
                        "Run NTP or chrony on both. Let it correct the clock gradually, and never in one step");
            }
        });
    }

    void ok(String text) {
        add(Level.OK, text, "");
    }

    /** Takes a warning of the start. */
    void warn(String message) {
        split(Level.WARNING, message);
    }

    void warn(String text, String remedy) {
        add(Level.WARNING, text, remedy);
    }

    /** Takes a message with which the start would fail. */
    void problem(String message) {
        split(Level.PROBLEM, message);
    }

    void problem(String text, String remedy) {
        add(Level.PROBLEM, text, remedy);
    }

    void unchecked(String text, String remedy) {
        add(Level.UNCHECKED, text, remedy);
    }

    void unanswered(String reason) {
        String remedy = "Start the store, or correct its address, the TLS settings or the firewall";
        findings.add(new Finding(Level.PROBLEM, store, List.of(part), CONNECTION, plain(reason), remedy, true));
    }

    private void split(Level level, String message) {
        Matcher remedy = REMEDY.matcher(message);
        if (remedy.find()) {
            add(level, message.substring(0, remedy.start()), message.substring(remedy.end()));
        } else {
            add(level, message, "Correct this before you start the application");
        }
    }

    private void add(Level level, String text, String remedy) {
        findings.add(new Finding(level, store, List.of(part), current, plain(text), plain(remedy), false));
    }

    private static String plain(String text) {
        return SecretMasking.hide(text).strip().replaceAll("\\s+", " ");
    }
}
