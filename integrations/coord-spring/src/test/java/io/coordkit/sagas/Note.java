package io.coordkit.sagas;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Hibernate writes this row only when it flushes. */
@Entity(name = "notes")
class Note {
    @Id
    String id = "";

    Note() {}

    Note(String id) {
        this.id = id;
    }
}
