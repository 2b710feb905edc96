package io.coordkit.spanning;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.TableGenerator;

/** Hibernate takes its IDs in a transaction of its own. */
@Entity
@Table(name = "receipt")
public class Receipt {
    @Id
    @GeneratedValue(strategy = GenerationType.TABLE, generator = "receipts")
    @TableGenerator(
            name = "receipts",
            table = "receipt_ids",
            pkColumnName = "kind",
            valueColumnName = "next_id",
            allocationSize = 1)
    long id;
}
