package io.coordkit.spring.internal.entities;

import java.lang.reflect.Modifier;
import java.util.ConcurrentModificationException;
import java.util.List;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.AbstractPersistentCollection;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.util.ReflectionUtils;

/**
 * The elements that a collection had before its reload. A loop that takes locks goes on over them. If its iterator
 * changes them, the collection misses that change, so the flush fails. Not thread-safe.
 */
@SuppressWarnings("serial") // a session does not serialize its listeners
final class FormerElements implements SessionEventListener {
    private final String role;
    private final PersistentCollection<?> former;
    private List<?> expected;

    private FormerElements(String role, PersistentCollection<?> former) {
        this.role = role;
        this.former = former;
        this.expected = EntityCopy.elements(former).toList();
    }

    /**
     * Exchanges the plain collections that two wrappers of one class hold. Hibernate's public methods either break open
     * iterators, or assert that the wrapper has never been loaded.
     */
    static void swap(SessionImplementor session, PersistentCollection<?> old, PersistentCollection<?> fresh) {
        ReflectionUtils.doWithFields(
                old.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    Object before = field.get(old);
                    field.set(old, field.get(fresh));
                    field.set(fresh, before);
                },
                field -> field.getDeclaringClass() != AbstractPersistentCollection.class
                        && !Modifier.isStatic(field.getModifiers()));
        session.addEventListeners(new FormerElements(old.getRole(), fresh));
    }

    @Override
    public void flushStart() {
        List<?> now = EntityCopy.elements(former).toList();
        if (!now.equals(expected)) {
            expected = now;
            throw new ConcurrentModificationException(role + " was reloaded at a lock, and then changed through an"
                    + " iterator or a view from before. Loop over a copy, and change the collection itself");
        }
    }
}
