package io.coordkit.spring;

import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.metadata.TableInfo;
import com.baomidou.mybatisplus.core.metadata.TableInfoHelper;
import io.coordkit.ConfigurationException;
import io.coordkit.id.IdGenerator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An ID generator for MyBatis-Plus, which assigns distributed IDs from Coordkit to entities that have the ID type
 * {@code ASSIGN_ID}. Define it as a bean. MyBatis-Plus then uses it for all entities, and for {@code IdWorker}. So does
 * each {@code SqlSessionFactory} bean of your own, unless its {@code GlobalConfig} has a custom generator. A new segment
 * sequence starts above the IDs that the entities' tables have at startup.
 *
 * <p>It never closes the generators. Immutable and thread-safe.
 */
public final class MyBatisPlusIds implements IdentifierGenerator {
    private final IdGenerator others;
    private final Map<Class<?>, IdGenerator> byClass;

    private MyBatisPlusIds(IdGenerator others, Map<Class<?>, IdGenerator> byClass) {
        this.others = others;
        this.byClass = Map.copyOf(byClass);
    }

    /** Uses one generator for {@code IdWorker.getId()}, and for all entities that {@link #with} does not name. */
    public static MyBatisPlusIds using(IdGenerator ids) {
        return new MyBatisPlusIds(ids, Map.of());
    }

    /**
     * Returns a copy that uses this generator for a class of entities and its subclasses. If several superclasses of an
     * entity have a generator, that of the nearest one is used.
     */
    public MyBatisPlusIds with(Class<?> entity, IdGenerator ids) {
        if (entity.isInterface()) {
            throw new IllegalArgumentException(entity.getName() + " is an interface. Name the class of the entity");
        }
        Map<Class<?>, IdGenerator> more = new HashMap<>(byClass);
        more.put(entity, ids);
        return new MyBatisPlusIds(others, more);
    }

    /**
     * Returns the next ID for an entity.
     *
     * @param entity null if the call comes from MyBatis-Plus's {@code IdWorker}
     * @throws ConfigurationException if the entity's ID is an {@code Integer}, and the new ID does not fit.
     *     MyBatis-Plus would cut off its upper 32 bits
     */
    @Override
    public Long nextId(@Nullable Object entity) {
        if (entity == null) {
            return others.next();
        }
        IdGenerator ids = generatorOf(entity.getClass());
        long id = ids.next();
        if (id > Integer.MAX_VALUE && hasSmallIds(entity.getClass())) {
            throw new ConfigurationException("The id " + id + " of the tag '" + ids.tag() + "' is too large for "
                    + entity.getClass().getName() + ". Change the type of its id from Integer to Long");
        }
        return id;
    }

    IdGenerator generatorOf(Class<?> entity) {
        for (Class<?> type = entity; type != null; type = type.getSuperclass()) {
            IdGenerator ids = byClass.get(type);
            if (ids != null) {
                return ids;
            }
        }
        return others;
    }

    private static boolean hasSmallIds(Class<?> entity) {
        TableInfo table = TableInfoHelper.getTableInfo(entity);
        return table != null && table.getKeyType() == Integer.class;
    }
}
