package io.coordkit.spring.internal.participant;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.concurrent.Threads;
import io.coordkit.spring.internal.ApplicationWork;
import io.coordkit.txn.BranchAdmin;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.BranchAdmins;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.GuardedParticipant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Opens the {@link ServedParticipants} when all beans exist, and closes them before the beans that they use. Spring
 * calls its methods one after the other.
 */
public final class ParticipantOpener implements SmartInitializingSingleton, DisposableBean, BranchAdmins {
    public static final String NAME = "coordkitParticipantOpener";

    private final ServedParticipants served;
    private final ConfigurableListableBeanFactory beans;
    private final Supplier<PartSettings> service;
    private final Threads threads;
    private final InquiryLogs logs;
    private final ApplicationWork work;
    private final List<BranchEndpoint> opened = new CopyOnWriteArrayList<>();

    /** @param threads have the inheritable values of the thread that started the application */
    public ParticipantOpener(
            ServedParticipants served,
            ConfigurableListableBeanFactory beans,
            Supplier<PartSettings> service,
            Threads threads) {
        this.served = served;
        this.beans = beans;
        this.service = service;
        this.threads = threads;
        this.logs = new InquiryLogs(beans);
        this.work = beans.getBean(ApplicationWork.class);
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (served.all().isEmpty()) {
            return;
        }
        if (!ClassUtils.isPresent("org.springframework.jdbc.datasource.ConnectionHolder", beans.getBeanClassLoader())) {
            throw new ConfigurationException(
                    "The participants " + served.byName().keySet()
                            + " need a database. Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa");
        }
        PartOpener parts = new PartOpener(service.get());
        Map<String, InquiryEndpoint> asked = logs.open(parts.settings());
        for (ServedParticipants.Declared each : served.all()) {
            GuardedParticipant participant =
                    threads.call("coordkit-open", new ParticipantParts(beans, each).opener(parts, asked));
            opened.add(participant);
            work.include(participant.gate());
            each.opened().complete(participant);
        }
    }

    @Override
    public List<BranchAdmin> branchAdmins() {
        return BranchAdmins.of(opened);
    }

    @Override
    public void destroy() {
        served.all()
                .forEach(each -> each.opened()
                        .completeExceptionally(
                                new TxnException("Participant '" + each.name() + "' has not started", null)));
        work.closePart("participants", () -> {
            opened.forEach(BranchEndpoint::close);
            logs.close();
        });
    }
}
