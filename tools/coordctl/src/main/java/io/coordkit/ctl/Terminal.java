package io.coordkit.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.CoordException;
import io.coordkit.internal.logging.SecretMasking;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Objects;

/** The only way to stdout and stderr. No text can control the terminal, and messages contain no secrets. Writes UTF-8. */
final class Terminal {
    private final OutputStream out;
    private final PrintStream err;

    Terminal(OutputStream out, OutputStream err) {
        this.out = new BufferedOutputStream(out);
        this.err = new PrintStream(err, true, UTF_8);
    }

    /** Prints a line of data. */
    void line(String text) {
        try {
            out.write((escape(text) + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Java has no error numbers, but the text for a closed pipe contains this word in most languages. */
    private static RuntimeException failed(IOException cause) {
        return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT).contains("pipe")
                ? new ClosedPipe()
                : new UncheckedIOException("The output could not be written: " + cause.getMessage(), cause);
    }

    void message(String text) {
        try {
            out.flush(); // keeps the order where both streams go to one screen
        } catch (IOException e) {
            // The next line of data, or the last flush, fails in the same way.
        }
        err.println("coordctl: " + escape(SecretMasking.hide(text)));
    }

    /** Prints coordctl's own help to stderr. */
    void help(String text) {
        err.print(text);
    }

    void failure(Throwable failure, boolean verbose) {
        boolean isExpected = failure instanceof CoordException
                || failure instanceof IllegalArgumentException
                || failure instanceof UncheckedIOException;
        message(
                isExpected
                        ? Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                        : failure + (verbose ? "" : ". Add --verbose to see where this happened"));
        if (verbose) {
            stackTrace(failure);
        }
    }

    void stackTrace(Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        SecretMasking.hide(trace.toString()).lines().forEach(line -> err.println(escape(line.replace("\t", "    "))));
    }

    /**
     * Replaces control characters and invisible ones, such as the marks of the writing direction, by escapes. These
     * escapes are also valid in the strings of JSON. A name that is printed as {@code two\nlines} can be passed to a
     * command in bash or zsh as {@code $'two\nlines'}.
     */
    static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        text.codePoints().forEach(point -> {
            switch (Character.getType(point)) {
                case Character.CONTROL,
                        Character.FORMAT,
                        Character.SURROGATE,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR -> {
                    for (char unit : Character.toChars(point)) {
                        escaped.append(
                                unit == '\n'
                                        ? "\\n"
                                        : "\\u"
                                                + Integer.toHexString(0x1_0000 | unit)
                                                        .substring(1));
                    }
                }
                default -> escaped.appendCodePoint(point);
            }
        });
        return escaped.toString();
    }

    /** The reader of stdout has seen enough, as {@code head} does. */
    static final class ClosedPipe extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
