package io.coordkit.participants;

import io.coordkit.txn.spi.BranchCall;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

/** The row that a step leaves behind. Hibernate writes it only when it flushes. */
@Entity(name = "effects")
class Effect {
    @Id
    @GeneratedValue(strategy = GenerationType.UUID)
    @Nullable
    String id;

    String gid = "";
    String branch = "";
    String operation = "";

    Effect() {}

    Effect(BranchCall call) {
        gid = call.gid();
        branch = call.branch();
        operation = call.operation().name();
    }
}
