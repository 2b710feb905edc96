package io.coordkit.copies;

import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Has no version, so an outdated copy overwrites its row. An outdated line fails instead. */
@Entity(name = "orders")
class Order {
    @Id
    @GeneratedValue
    Long id;

    String state = "new";
    String receipt = "none";

    @ElementCollection
    Set<String> tags = new HashSet<>();

    @OneToMany(mappedBy = "order", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Line> lines = new ArrayList<>();

    @Entity(name = "line")
    static class Line {
        @Id
        @GeneratedValue
        Long id;

        @Version
        int version;

        String sku;
        int pieces;

        @ManyToOne(fetch = FetchType.LAZY)
        Order order;
    }

    Line add(String sku) {
        Line line = new Line();
        line.sku = sku;
        line.order = this;
        lines.add(line);
        return line;
    }

    Line line(String sku) {
        return lines.stream().filter(line -> line.sku.equals(sku)).findAny().orElseThrow();
    }

    @Override
    public String toString() {
        return state + " " + receipt + " " + new TreeSet<>(tags) + " "
                + lines.stream().map(line -> line.sku + line.pieces).sorted().toList();
    }
}
