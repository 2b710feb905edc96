package io.coordkit.console.internal;

import io.coordkit.console.internal.id.IdSections;
import io.coordkit.console.internal.lock.LockSection;
import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.txn.BranchSection;
import io.coordkit.console.internal.txn.TransactionSection;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.IdViews;
import io.coordkit.lock.LockClient;
import io.coordkit.outbox.Outbox;
import io.coordkit.saga.Sagas;
import io.coordkit.txn.BranchAdmin;
import java.util.ArrayList;
import java.util.List;

/** Lists the sections of a running application. */
public final class LiveSections {
    private LiveSections() {}

    /**
     * Returns the sections for the configured components, in the order of the page's tabs. Does not ask any store.
     *
     * <p>Create each section inside a plain loop or {@code if} over {@code parts.all(Tcc.class)} or another type of
     * {@code coord-api}. Then its class is loaded only if the application has that component, and so its module. A
     * method reference would load the class in every application.
     */
    public static List<Section> of(LiveParts parts) {
        List<Section> sections = new ArrayList<>();
        // Transactions
        List<BranchAdmin> participants = BranchSection.runningAdmins(parts);
        sections.addAll(TransactionSection.ofRunning(parts, participants));
        sections.addAll(BranchSection.of(participants));

        // Sagas and messages
        for (Sagas sagas : parts.all(Sagas.class)) {
            SagaSection section = new SagaSection(sagas::admin);
            sections.addAll(List.of(section, section.versions()));
        }
        for (Outbox outbox : parts.all(Outbox.class)) {
            MessageSection section = new MessageSection(outbox::admin);
            sections.addAll(List.of(section, section.backlog()));
        }

        // Locks and IDs
        List<LockClient> locks = parts.all(LockClient.class);
        for (int i = 0; i < locks.size(); i++) {
            sections.add(LockSection.of(locks.get(i), i + 1));
        }
        sections.addAll(IdSections.of(IdViews.of(parts.all(IdGenerator.class))));

        return List.copyOf(sections);
    }
}
