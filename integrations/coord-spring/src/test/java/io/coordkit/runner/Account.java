package io.coordkit.runner;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** Counts the effects of one call. */
@Entity(name = "account")
class Account {
    @Id
    String id = "";

    int effects;
}
