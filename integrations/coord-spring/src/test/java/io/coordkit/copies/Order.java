package io.coordkit.copies;

import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Basic;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OneToOne;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.OptimisticLockType;
import org.hibernate.annotations.OptimisticLocking;
import org.hibernate.annotations.SQLRestriction;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** Has no version, so an outdated copy overwrites its row. An outdated line fails instead. */
@Entity(name = "orders")
@SQLRestriction("state <> 'cancelled'")
class Order {
    @Id
    @GeneratedValue
    Long id;

    String state = "new";
    String receipt = "none";

    Parcel parcel = new Parcel();

    /** Is lazy only with bytecode enhancement. */
    @Basic(fetch = FetchType.LAZY)
    int views;

    @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.PERSIST)
    @Nullable
    Courier courier;

    @ElementCollection
    Set<String> tags = new HashSet<>();

    @OneToMany(mappedBy = "order", cascade = CascadeType.ALL, orphanRemoval = true)
    List<Line> lines = new ArrayList<>();

    @OneToOne(mappedBy = "order", fetch = FetchType.LAZY, cascade = CascadeType.ALL, orphanRemoval = true)
    @Nullable
    Invoice invoice;

    @Convert(converter = NoteAsText.class)
    @Nullable
    Note converted;

    @JdbcTypeCode(SqlTypes.JSON)
    @Nullable
    JsonNote json;

    @Embeddable
    static class Parcel {
        int grams;
        String label = "none";
    }

    /** Has an optimistic lock without a version. */
    @Entity(name = "courier")
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.ALL)
    static class Courier {
        @Id
        @GeneratedValue
        Long id;

        int tours;
        int parcels;
    }

    /** Has an optimistic lock only for the columns that an update changes. */
    @Entity(name = "shelf")
    @DynamicUpdate
    @OptimisticLocking(type = OptimisticLockType.DIRTY)
    static class Shelf {
        @Id
        @GeneratedValue
        Long id;

        int available;
        int reserved;
    }

    /** Its columns do not keep these values as they are. */
    @Entity(name = "payment")
    @DynamicInsert
    @SuppressWarnings("JavaUtilDate")
    static class Payment {
        @Id
        @GeneratedValue
        Long id;

        @Column(columnDefinition = "varchar(9) DEFAULT 'new'")
        @Nullable
        String state;

        @Column(columnDefinition = "char(4)")
        String code = "a";

        @Column(precision = 9, scale = 2)
        BigDecimal total = new BigDecimal("23.7881");

        @Column(columnDefinition = "timestamp(0) with time zone")
        Instant due = Instant.ofEpochMilli(1_600);

        @Column(columnDefinition = "timestamp(0)")
        Date sent = new Date(1_400);

        Instant changed = Instant.ofEpochSecond(1, 123_456_789);

        void take() {
            state = "paid";
            code = "bbbb";
            total = new BigDecimal("15.00");
            due = Instant.ofEpochSecond(9);
            sent = new Date(9_000);
            changed = due;
        }

        List<Object> values() {
            return List.of(String.valueOf(state), code, total, due, sent.getTime(), changed);
        }
    }

    /** Has no {@code equals}, so Hibernate sees a change at every flush. */
    static class Note {
        public String text = "fragile";
    }

    static class JsonNote extends Note {}

    static class NoteAsText implements AttributeConverter<Note, String> {
        @Override
        public @Nullable String convertToDatabaseColumn(Note note) {
            return note == null ? null : note.text;
        }

        @Override
        public @Nullable Note convertToEntityAttribute(String text) {
            Note note = new Note();
            note.text = text;
            return text == null ? null : note;
        }
    }

    @Entity(name = "invoice")
    static class Invoice {
        @Id
        @GeneratedValue
        Long id;

        @OneToOne
        Order order;
    }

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

    void bill() {
        invoice = new Invoice();
        invoice.order = this;
    }

    Line line(String sku) {
        return lines.stream().filter(line -> line.sku.equals(sku)).findAny().orElseThrow();
    }

    @Override
    public String toString() {
        return state + (invoice == null ? " " : " billed ") + receipt + " " + new TreeSet<>(tags) + " "
                + lines.stream().map(line -> line.sku + line.pieces).sorted().toList();
    }
}
