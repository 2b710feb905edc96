package io.coordkit.fresh;

import jakarta.persistence.Cacheable;
import jakarta.persistence.CascadeType;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.jspecify.annotations.Nullable;

/** The tables and entities of the {@link Store}. */
final class Rows {
    static final List<String> NAMES = Stream.of(
                    Stock.class,
                    Versioned.class,
                    Purchase.class,
                    Cart.class,
                    Line.class,
                    CachedCart.class,
                    StockView.class,
                    EagerLine.class)
            .map(Class::getName)
            .toList();

    static final List<String> RESET = List.of(
            "DELETE FROM stock",
            "INSERT INTO stock (id) VALUES (0), (1), (2), (8), (9)",
            "DELETE FROM purchase",
            "DELETE FROM cart",
            "INSERT INTO cart (id) VALUES (1), (2)",
            "DELETE FROM line",
            "INSERT INTO line VALUES (1, 1)",
            "DELETE FROM tag");

    private Rows() {}

    static List<String> tables(boolean isPostgreSql) {
        String take = "UPDATE stock SET n = n - 1 WHERE id = row_id;";
        String read = "(SELECT n FROM stock WHERE id = row_id)";
        return List.of(
                "CREATE TABLE stock (id INT PRIMARY KEY, n INT DEFAULT 1000, version INT DEFAULT 0,"
                        + " fence_era INT NOT NULL DEFAULT 0, fence_token BIGINT NOT NULL DEFAULT 0)",
                "CREATE TABLE purchase (id " + (isPostgreSql ? "BIGSERIAL" : "BIGINT AUTO_INCREMENT")
                        + " PRIMARY KEY, buyer INT)",
                "CREATE INDEX by_buyer ON purchase (buyer)",
                "CREATE TABLE cart (id INT PRIMARY KEY, total INT DEFAULT 0, floor_no INT DEFAULT 0, door INT DEFAULT 0)",
                "CREATE TABLE line (id INT PRIMARY KEY, cart_id INT)",
                "CREATE TABLE tag (cart_id INT, word VARCHAR(20))",
                "CREATE FUNCTION take(row_id INT) RETURNS INT "
                        + (isPostgreSql
                                ? "LANGUAGE sql AS '" + take + " SELECT 1'"
                                : "DETERMINISTIC BEGIN " + take + " RETURN 1; END"),
                "CREATE FUNCTION stock_of(row_id INT) RETURNS INT "
                        + (isPostgreSql ? "LANGUAGE sql AS '" + read + "'" : "READS SQL DATA RETURN " + read));
    }

    @Entity(name = "Stock")
    @Table(name = "stock")
    static class Stock {
        @Id
        int id;

        int n;
    }

    @Entity(name = "Versioned")
    @Table(name = "stock")
    static class Versioned {
        @Id
        int id;

        int n;

        @Version
        int version;
    }

    @Entity(name = "StockView")
    @Table(name = "stock")
    @Immutable
    static class StockView {
        @Id
        int id;

        int n;
    }

    @Entity(name = "Purchase")
    @Table(name = "purchase")
    static class Purchase {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        @Nullable
        Long id;

        int buyer;
    }

    @Embeddable
    static class Address {
        @Column(name = "floor_no")
        int floor;

        int door;
    }

    @Entity(name = "Cart")
    @Table(name = "cart")
    static class Cart {
        @Id
        int id;

        int total;

        @Embedded
        Address address = new Address();

        @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
        List<Line> lines = new ArrayList<>();

        @ElementCollection
        @CollectionTable(name = "tag", joinColumns = @JoinColumn(name = "cart_id"))
        @Column(name = "word")
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "Line")
    @Table(name = "line")
    static class Line {
        @Id
        int id;

        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(name = "cart_id")
        @Nullable
        Cart cart;

        Line() {}

        Line(int id, Cart cart) {
            this.id = id;
            this.cart = cart;
        }
    }

    @Entity(name = "EagerLine")
    @Table(name = "line")
    static class EagerLine {
        @Id
        int id;

        @ManyToOne
        @JoinColumn(name = "cart_id")
        @Nullable
        Cart cart;
    }

    @Entity(name = "CachedCart")
    @Table(name = "cart")
    @Cacheable
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class CachedCart {
        @Id
        int id;

        int total;

        @ElementCollection
        @CollectionTable(name = "tag", joinColumns = @JoinColumn(name = "cart_id"))
        @Column(name = "word")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();
    }
}
