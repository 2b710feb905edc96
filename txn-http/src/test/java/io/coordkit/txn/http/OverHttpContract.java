package io.coordkit.txn.http;

import io.coordkit.testkit.txn.ParticipantContract;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;

/**
 * The participant contract for a participant behind a URL, in any language. Calls and outcome queries both travel over
 * HTTP, with the secret {@link Calls#SECRET}.
 */
abstract class OverHttpContract extends ParticipantContract {
    private final List<AutoCloseable> opened = new ArrayList<>();

    /**
     * Starts the participant with the name {@code participant}, and returns its URL.
     *
     * @param inquiries the URL of the log with the name {@code home}
     */
    abstract URI startParticipant(URI inquiries);

    /** Returns a URL for the handler. By default, it is on a new server of the JDK. */
    URI mount(TxnHandler handler) {
        return Calls.url(closeLater(Calls.serve(handler)).port());
    }

    /** Closes the resource after the test, before those that were opened earlier. */
    final <T extends AutoCloseable> T closeLater(T resource) {
        opened.add(0, resource);
        return resource;
    }

    @Override
    protected final BranchEndpoint openParticipant(InquiryEndpoint inquiries) {
        return Calls.participant(
                startParticipant(mount(TxnHandler.inquiries(Map.of("home", inquiries), Calls.ACCESS))));
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
