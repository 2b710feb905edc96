package io.coordkit.spring;

import io.coordkit.internal.OpenParts;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.spring.internal.ApplicationWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/** Warns if nothing keeps the JVM of an application with messages or sagas alive. Coordkit's threads are daemons. */
final class KeepAliveWarning implements ApplicationListener<ApplicationReadyEvent> {
    private static final Logger log = LoggerFactory.getLogger(KeepAliveWarning.class);

    private final ApplicationContext context;
    private final ApplicationWork work;

    KeepAliveWarning(ApplicationContext context, ApplicationWork work) {
        this.context = context;
        this.work = work;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext().equals(context)
                && event.getSpringApplication().getWebApplicationType() == WebApplicationType.NONE
                && work.singletons().stream().anyMatch(KeepAliveWarning::worksInBackground)
                && Thread.getAllStackTraces().keySet().stream()
                        .allMatch(thread -> thread.isDaemon() || thread.equals(Thread.currentThread()))) {
            log.warn("The application has no web server, and Coordkit's threads do not keep the JVM alive. Messages and"
                    + " sagas stop when the main method returns. To keep running, set spring.main.keep-alive=true");
        }
    }

    private static boolean worksInBackground(Object bean) {
        return bean instanceof OpenParts kit
                ? kit.openParts().stream().anyMatch(KeepAliveWarning::worksInBackground)
                : bean instanceof Outbox || bean instanceof Sagas;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }
}
