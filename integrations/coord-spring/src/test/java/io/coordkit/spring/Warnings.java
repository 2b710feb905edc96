package io.coordkit.spring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the warnings of one logger until it is closed. */
public final class Warnings implements AutoCloseable {
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger log;

    public Warnings(String logger) {
        log = (Logger) LoggerFactory.getLogger(logger);
        logged.start();
        log.addAppender(logged);
    }

    public List<String> texts() {
        synchronized (logged) { // as the appender is, while another thread logs
            return logged.list.stream()
                    .filter(event -> event.getLevel().equals(Level.WARN))
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList();
        }
    }

    @Override
    public void close() {
        log.detachAppender(logged);
    }
}
