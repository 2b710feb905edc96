package io.coordkit.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.hibernate.GeneratedIdTest.Numbered;
import io.coordkit.hibernate.GeneratedIdTest.Parcel;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.MappedSuperclass;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.hibernate.SessionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each mapping and each kind of insert gets its ID, keeps it, or is rejected. */
class GeneratedIdShapesTest {
    private final Coordkit kit = Coordkit.open(
            CoordkitConfig.fromMap(Map.of("coordkit.ids.parcel.type", "snowflake", "coordkit.ids.parcel.worker", "1")));

    @Entity(name = "invoice")
    static class Invoice {
        @Id
        long id;

        @GeneratedId("parcel")
        @Nullable
        Long number;
    }

    @Entity(name = "receipt")
    static class Receipt extends Numbered<Integer> {}

    @Embeddable
    static class Key implements Serializable {
        private static final long serialVersionUID = 1;

        int shop;

        @GeneratedId("parcel")
        @Nullable
        Long id;

        @Override
        public final boolean equals(@Nullable Object other) {
            return other instanceof Key key && shop == key.shop && Objects.equals(id, key.id);
        }

        @Override
        public final int hashCode() {
            return Objects.hash(shop, id);
        }
    }

    @Entity(name = "box")
    static class Box {
        @EmbeddedId
        Key key = new Key();
    }

    @Entity(name = "label")
    static class Label {
        @Id
        long number;

        @Embedded
        Key box = new Key();
    }

    record Pair(int shop, @Nullable Long id) implements Serializable {}

    @MappedSuperclass
    static class InShop {
        @Id
        int shop;
    }

    @Entity(name = "line")
    @IdClass(Pair.class)
    static class Line extends InShop {
        @Id
        @GeneratedId("parcel")
        @Nullable
        Long id;
    }

    @Entity(name = "kept_line")
    @IdClass(Pair.class)
    static class KeptLine extends InShop {
        @Id
        @GeneratedId(value = "parcel", keepAssigned = true)
        @Nullable
        Long id;
    }

    @MappedSuperclass
    static class NumberedInShop<I> extends InShop {
        @Id
        @GeneratedId("parcel")
        @Nullable
        I id;
    }

    record SmallPair(int shop, @Nullable Integer id) implements Serializable {}

    @Entity(name = "small_line")
    @IdClass(SmallPair.class)
    static class SmallLine extends NumberedInShop<Integer> {}

    @Entity(name = "kept")
    static class Kept {
        @Id
        @GeneratedId(value = "parcel", keepAssigned = true)
        long id;

        int weight;
    }

    @Entity(name = "letter")
    static class Letter {
        @Id
        @GeneratedId("parcel")
        long id;

        int weight;
    }

    @AfterEach
    void close() {
        kit.close();
    }

    private SessionFactory hibernate(Class<?>... entities) {
        return GeneratedIdTest.hibernate(HibernateIds.settings(kit::ids), entities);
    }

    private static List<Long> ids(SessionFactory sessions, String table) {
        return sessions.fromTransaction(
                session -> session.createNativeQuery("SELECT id FROM " + table + " ORDER BY id", Long.class)
                        .list());
    }

    @Test
    void mistakes_stopTheStart() {
        assertThatThrownBy(() -> hibernate(Invoice.class))
                .hasStackTraceContaining("'number' of " + Invoice.class.getName() + " has no effect");
        assertThatThrownBy(() -> hibernate(Label.class))
                .hasStackTraceContaining("'id' of " + Label.class.getName() + " has no effect");
        assertThatThrownBy(() -> hibernate(Parcel.class, Receipt.class))
                .hasStackTraceContaining("needs the type Long or long, but the id is java.lang.Integer");
        assertThatThrownBy(() -> hibernate(SmallLine.class)).hasStackTraceContaining("the id is java.lang.Integer");
    }

    @Test
    void anAssignedId_isKeptOrRefused_butNeverOverwritten() {
        long before = kit.ids("parcel").next();
        try (SessionFactory sessions =
                hibernate(Label.class, Box.class, Line.class, KeptLine.class, Kept.class, Parcel.class)) {
            List<Consumer<Object>> inserts = List.of(
                    entity -> sessions.inTransaction(session -> session.persist(entity)),
                    entity -> sessions.inStatelessTransaction(session -> session.insert(entity)));
            long assigned = 0;
            for (Consumer<Object> insert : inserts) {
                List.of(new Box(), new Line(), new KeptLine(), new Kept(), new Parcel())
                        .forEach(insert);
                Box box = new Box();
                Line line = new Line();
                KeptLine keptLine = new KeptLine();
                Kept kept = new Kept();
                Parcel parcel = new Parcel();
                kept.id = ++assigned;
                box.key.id = line.id = keptLine.id = parcel.id = assigned;

                List.of(keptLine, kept).forEach(insert);
                for (Object refused : List.of(box, line, parcel)) {
                    assertThatThrownBy(() -> insert.accept(refused))
                            .as(refused.getClass().getName())
                            .hasMessageFindingMatch("already has the id|etached entity");
                }
            }
            for (String table : List.of("box", "line", "parcel")) {
                assertThat(ids(sessions, table)).hasSize(2).allMatch(id -> id > before);
            }
            for (String table : List.of("kept", "kept_line")) {
                assertThat(ids(sessions, table)).hasSize(4).startsWith(1L, 2L);
            }
        }
    }

    @Test
    void insertsInHql_getIdsForValues_andSayWhatToDoForASelect() {
        try (SessionFactory sessions = hibernate(Letter.class, Kept.class)) {
            Consumer<String> run = hql -> sessions.inTransaction(
                    session -> session.createMutationQuery(hql).executeUpdate());

            run.accept("insert into kept (weight) values (1), (2)");
            assertThatThrownBy(() -> run.accept("insert into letter (weight) select weight from kept"))
                    .hasMessageContaining("Letter.id, whose ids the database cannot compute. Select the ids too");
            run.accept("insert into letter (id, weight) select id, weight from kept");
            run.accept("insert into letter (weight) values (3)");

            assertThat(ids(sessions, "letter")).hasSize(3).containsAll(ids(sessions, "kept"));
        }
    }
}
