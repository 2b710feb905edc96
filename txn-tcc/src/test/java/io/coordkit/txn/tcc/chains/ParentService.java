package io.coordkit.txn.tcc.chains;

import io.coordkit.internal.assembly.PartKey;
import io.coordkit.internal.assembly.PartOpener;
import io.coordkit.internal.assembly.PartSettings;
import io.coordkit.internal.assembly.ServiceBuilder;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.BranchReply;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.tcc.TccSteps;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;

/** A service named {@code middle} with one participant, whose children and logs are objects in this process. */
public record ParentService(BranchEndpoint participant, Tcc tcc) implements BranchEndpoint {
    /** Opens the service. Its own log, in {@code logDatabase}, must not be that of its callers. */
    public static <Q> ParentService open(
            DataSource database,
            DataSource logDatabase,
            String coordinator,
            ParticipantType<Q, Void> type,
            TccSteps<Q, Void> steps,
            Map<String, BranchEndpoint> children,
            Map<String, InquiryEndpoint> logs) {
        Map<String, Object> clients = new HashMap<>(children);
        clients.put("log", logDatabase);
        Map<String, String> settings = new HashMap<>(Map.of(
                "coordkit.name",
                "middle",
                "coordkit.tcc.name",
                coordinator,
                "coordkit.tcc.log",
                "app:log",
                "coordkit.participants.reservation-ttl",
                "500ms"));
        children.keySet().forEach(name -> settings.put("coordkit.tcc.participants." + name, "app:" + name));
        PartOpener opener = new PartOpener(new PartSettings(
                new ServiceBuilder(database).addSettings(settings, clients).build()));
        Tcc tcc = opener.open(PartKey.TCC);
        try {
            return new ParentService((BranchEndpoint) opener.openParticipant(database, type, steps, logs), tcc);
        } catch (RuntimeException e) {
            tcc.close();
            throw e;
        }
    }

    /** Returns steps whose confirm and cancel do nothing. */
    public static <Q> TccSteps<Q, Void> trying(TccSteps.Try<Q, Void> onTry) {
        return TccSteps.of(onTry, (_, _, _) -> {}, (_, _, _) -> {});
    }

    @Override
    public CompletionStage<BranchReply> call(BranchCall call) {
        return participant.call(call);
    }

    @Override
    public void close() {
        participant.close();
        tcc.close();
    }
}
