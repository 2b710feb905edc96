package io.coordkit.participants;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

/** One of two counters for which steps compete. */
@Entity(name = "total")
class Total {
    @Id
    int id;

    int tries;

    @Version
    int version;
}
