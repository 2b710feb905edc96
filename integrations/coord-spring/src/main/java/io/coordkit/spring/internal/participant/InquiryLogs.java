package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.spring.internal.BeanNames;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.internal.RemoteServices;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.TxnNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.Environment;

/** The transaction logs that the application's participants ask for outcomes. Not thread-safe. */
final class InquiryLogs implements AutoCloseable {
    private static final String PREFIX = ParticipantSettings.PREFIX + ".logs.";

    private final BeanFactory beans;
    private final List<InquiryEndpoint> opened = new ArrayList<>();

    InquiryLogs(BeanFactory beans) {
        this.beans = beans;
    }

    /** Returns the log of the starter's coordinator, and those of the properties, by their names. */
    Map<String, InquiryEndpoint> open(ParticipantSettings settings, Environment environment) {
        Map<String, InquiryEndpoint> logs = new HashMap<>();
        if (beans.containsBean(BeanNames.TCC)) {
            String home = environment.getProperty("coordkit.tcc.home", "").strip();
            logs.put(
                    home.isEmpty() ? "default" : home,
                    beans.getBean(BeanNames.TCC, Tcc.class).inquiries());
        }
        Objects.requireNonNullElse(settings.logs(), Map.<String, ParticipantSettings.Log>of())
                .forEach((name, log) -> {
                    if (logs.putIfAbsent(TxnNames.home(name), open(PREFIX + name + ".", log)) != null) {
                        throw new ConfigurationException(PREFIX + name + " has the name of this application's own log,"
                                + " which participants ask anyway. Remove these properties, or give each log a name of"
                                + " its own by coordkit.tcc.home");
                    }
                });
        if (logs.isEmpty()) {
            throw new ConfigurationException("The application has participants, but no transaction log that they can"
                    + " ask for outcomes. Set " + PREFIX + "<name>.url for the log of each calling service, or"
                    + " coordkit.tcc.log if this application begins the transactions itself");
        }
        return logs;
    }

    private InquiryEndpoint open(String prefix, ParticipantSettings.Log log) {
        Settings settings = log.toSettings(prefix);
        String url = settings.text("url").orElse("");
        if (url.startsWith(BeanNames.CLIENT_PREFIX)) {
            String name = url.substring(BeanNames.CLIENT_PREFIX.length());
            settings = settings.withClients(Map.of(name, beans.containsBean(name) ? beans.getBean(name) : "no bean"));
        }
        InquiryEndpoint endpoint = RemoteServices.log(settings);
        opened.add(endpoint);
        return endpoint;
    }

    @Override
    public void close() {
        opened.forEach(InquiryEndpoint::close);
    }
}
