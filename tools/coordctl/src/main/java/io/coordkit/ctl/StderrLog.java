package io.coordkit.ctl;

import io.coordkit.internal.logging.SecretMasking;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Sends the logs of all libraries through a {@link Terminal}, because drivers log URLs with their passwords. Without
 * {@code --verbose}, only Coordkit's own warnings appear.
 */
public final class StderrLog implements SLF4JServiceProvider {
    private static final Terminal TERMINAL = new Terminal(OutputStream.nullOutputStream(), System.err);

    /** Static, because a process has only one log. */
    private static volatile boolean verbose;

    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new BasicMDCAdapter();

    /** Chooses how much is shown, and takes over the JDK's logging, which PostgreSQL's driver and gRPC use. */
    static void show(boolean everything) {
        verbose = everything;
        LogManager.getLogManager().reset();
        java.util.logging.Logger.getLogger("").addHandler(new JdkHandler());
    }

    private static void print(String text, @Nullable Throwable failure) {
        TERMINAL.message(text);
        if (failure != null && verbose) {
            TERMINAL.stackTrace(failure);
        }
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return NamedLog::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}

    private static final class NamedLog extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1L;

        NamedLog(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return verbose;
        }

        @Override
        public boolean isWarnEnabled() {
            return verbose || name.startsWith("io.coordkit.");
        }

        @Override
        public boolean isErrorEnabled() {
            return isWarnEnabled();
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable failure) {
            // A secret ends with its argument. Otherwise a name such as "password=x" would hide the rest of the line.
            Object[] hidden = Stream.ofNullable(arguments)
                    .flatMap(Arrays::stream)
                    .map(argument -> argument instanceof String value ? SecretMasking.hide(value) : argument)
                    .toArray();
            String text = String.valueOf(MessageFormatter.basicArrayFormat(pattern, hidden));
            print(verbose ? level + " " + name + ": " + text : text, failure);
        }
    }

    private static final class JdkHandler extends Handler {
        @Override
        public void publish(LogRecord entry) {
            if (verbose) {
                String text = new SimpleFormatter().formatMessage(entry);
                print(entry.getLevel() + " " + entry.getLoggerName() + ": " + text, entry.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
