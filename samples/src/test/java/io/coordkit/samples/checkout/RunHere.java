package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.samples.config.Program;
import io.coordkit.testkit.TooLate;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * A run of one of our programs inside the test's own process. It needs much less processor time than {@link Launched},
 * but cannot be killed. A checkout still starts its services as processes.
 */
final class RunHere {
    private static final Pattern LOGGED = Pattern.compile("[0-9]{2}:[0-9]{2}:[0-9]{2}\\.[0-9]{3} ");

    private final int exit;
    private final List<String> out;
    private final List<String> err;

    private RunHere(int exit, List<String> out, List<String> err) {
        this.exit = exit;
        this.out = out;
        this.err = err;
    }

    /** Runs a program until it ends. */
    @SuppressWarnings("unchecked") // all our programs return their exit code
    static RunHere of(Class<?> main, List<String> arguments) {
        PrintStream realOut = System.out;
        PrintStream realErr = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit;
        try {
            Callable<Integer> program =
                    (Callable<Integer>) main.getDeclaredConstructor().newInstance();
            System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            exit = Program.run(program, arguments.toArray(String[]::new));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(main + " is not one of our programs", e);
        } finally {
            System.setOut(realOut);
            System.setErr(realErr);
        }
        return new RunHere(exit, lines(out), lines(err));
    }

    /** Runs a checkout with the products of the repository. */
    static RunHere checkout(Path data, Path orders, String... more) {
        return of(CheckoutMain.class, Launched.checkoutArguments(data, orders, more));
    }

    private static List<String> lines(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    int exit() {
        return exit;
    }

    List<String> out() {
        return out;
    }

    List<String> err() {
        return err;
    }

    /** The output without the lines of the log. Services in this process write their log between the other lines. */
    List<String> printed() {
        return out.stream().filter(line -> !LOGGED.matcher(line).lookingAt()).toList();
    }

    /**
     * Expects exit code 0 and a balanced ledger. Returns the output without the log.
     *
     * @throws TooLate if the order service works, but an order got no answer within the 30 s that a checkout allows
     */
    List<String> assertBalanced() {
        if (says("got no answer, so the remaining orders are not sent") && !says("the ledger cannot be read")) {
            throw new TooLate("Orders were not answered in time: " + String.join("\n", out), null);
        }
        assertThat(exit).as("%s%n%s", String.join("\n", out), err).isZero();
        List<String> printed = printed();
        assertThat(printed).last().asString().startsWith("Ledger balanced: ");
        return printed;
    }

    private boolean says(String words) {
        return out.stream().anyMatch(line -> line.contains(words));
    }

    /** Expects exit code 2 and a single line with these words on standard error, without a stack trace. */
    void assertRefused(String... words) {
        assertThat(err).as("standard error; exit %d; output %s", exit, out).hasSize(1);
        assertThat(err.get(0)).contains(words);
        assertThat(out).as("no stack trace").noneMatch(line -> line.startsWith("\tat "));
        assertThat(exit).isEqualTo(Program.REFUSED);
    }

    /**
     * Expects that no order was cancelled because a service or a lock was too slow. The services have short timeouts,
     * so this can happen on a busy machine.
     */
    void assertInTime() {
        out.stream()
                .filter(line -> line.matches(".* cancelled \\([^)]*(busy|timed out|interrupted): .*"))
                .findFirst()
                .ifPresent(line -> {
                    throw new TooLate("Orders were not placed in time: " + line, null);
                });
    }

    /** Expects that neither output contains this text. */
    void assertDoesNotTell(String secret) {
        assertThat(out).noneMatch(line -> line.contains(secret));
        assertThat(err).noneMatch(line -> line.contains(secret));
    }
}
