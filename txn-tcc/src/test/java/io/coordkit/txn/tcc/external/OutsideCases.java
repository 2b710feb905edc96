package io.coordkit.txn.tcc.external;

import io.coordkit.testkit.txn.OutsideContract;
import io.coordkit.testkit.txn.PaymentService;
import io.coordkit.txn.spi.BranchEndpoint;
import io.coordkit.txn.spi.InquiryEndpoint;
import java.time.Duration;
import javax.sql.DataSource;

/** The rules about external calls, on one kind of database. */
abstract class OutsideCases extends OutsideContract {
    abstract DataSource database();

    @Override
    protected BranchEndpoint openParticipant(
            String name, PaymentService service, Duration memory, InquiryEndpoint inquiries) {
        return PaymentSteps.participant(database(), service, memory)
                .name(name)
                .reservationTtl(Duration.ofSeconds(1))
                .asks("home", inquiries)
                .asks("other", inquiries)
                .open();
    }
}
