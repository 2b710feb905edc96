package io.coordkit.joining;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity(name = "account")
class Account {
    @Id
    String name = "";

    int balance;
}
