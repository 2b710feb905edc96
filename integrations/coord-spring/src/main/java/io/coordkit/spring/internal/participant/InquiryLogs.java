package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartProvider;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.Peer;
import io.coordkit.spring.internal.BeanNames;
import io.coordkit.spring.internal.MockedBeans;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.TwoPhase;
import io.coordkit.txn.internal.NamedLogs;
import io.coordkit.txn.internal.TxnNames;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;

/** The transaction logs that the application's participants ask for outcomes. Not thread-safe. */
final class InquiryLogs implements AutoCloseable {
    private static final String PREFIX = "coordkit.participants.logs.";

    private final BeanFactory beans;
    private final Deque<Runnable> opened = new ArrayDeque<>();

    InquiryLogs(BeanFactory beans) {
        this.beans = beans;
    }

    /** Returns the logs of the starter's coordinators, and those of the properties, by their names. */
    Map<String, InquiryEndpoint> open(PartSettings settings) {
        Map<String, InquiryEndpoint> logs = new HashMap<>();
        boolean hasTcc = beans.containsBean(BeanNames.TCC);
        settings.askedLogs().forEach((name, log) -> {
            if (hasTcc && name.equals(settings.home("tcc"))) {
                throw new ConfigurationException(PREFIX + name + " has the name of this application's own log,"
                        + " which participants ask anyway. Remove these properties, or give each log a name of"
                        + " its own by coordkit.name");
            }
            logs.put(TxnNames.home(name), Peer.log(log, opened));
        });
        if (hasTcc) {
            NamedLogs.addOwn(
                    logs, settings.home("tcc"), MockedBeans.inquiries(beans.getBean(BeanNames.TCC, Tcc.class)));
        }
        if (beans.containsBean(BeanNames.TWO_PHASE)) {
            NamedLogs.addOwn(
                    logs,
                    settings.home("two-phase"),
                    MockedBeans.inquiries(beans.getBean(BeanNames.TWO_PHASE, TwoPhase.class)));
        }
        if (logs.isEmpty()) {
            throw new ConfigurationException("The application has participants, but no transaction log that they can"
                    + " ask for outcomes. Set " + PREFIX + "<name>.url for the log of each calling service, or"
                    + " coordkit.tcc.log if this application begins the transactions itself");
        }
        return logs;
    }

    @Override
    public void close() {
        PartProvider.closeAll(opened);
    }
}
