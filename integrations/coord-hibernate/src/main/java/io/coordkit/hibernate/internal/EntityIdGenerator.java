package io.coordkit.hibernate.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.hibernate.GeneratedId;
import io.coordkit.id.IdGenerator;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.hibernate.StatelessSession;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.AnnotationBasedGenerator;
import org.hibernate.generator.BeforeExecutionGenerator;
import org.hibernate.generator.EventType;
import org.hibernate.generator.GeneratorCreationContext;
import org.hibernate.id.IdentifierGenerationException;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.Property;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CompositeType;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@link GeneratedId}. The generators come from Hibernate's settings, because Hibernate does not ask Spring
 * to create this class by default. Thread-safe after Hibernate has started.
 */
public final class EntityIdGenerator implements BeforeExecutionGenerator, AnnotationBasedGenerator<GeneratedId> {
    public static final String SETTING = "io.coordkit.hibernate.ids";

    /** The value of {@link #SETTING}. */
    public static final class Source {
        private final Function<String, IdGenerator> generators;

        /** The IDs of the factories that are starting. */
        final Queue<ExistingRows.Id> starting = new ConcurrentLinkedQueue<>();

        public Source(Function<String, IdGenerator> generators) {
            this.generators = generators;
        }
    }

    private @Nullable IdGenerator ids;
    private boolean keepAssigned;
    private String location = "@GeneratedId";
    private String attribute = "";

    /** Is called by Hibernate 7.3 and later. */
    @Override
    public void initialize(GeneratedId annotation, GeneratorCreationContext context) {
        initialize(annotation, context.getMemberDetails().toJavaMember(), context);
    }

    /** Is called by older versions of Hibernate. Their constructors for generators differ, but all have this method. */
    @Override
    @SuppressWarnings("removal")
    public void initialize(GeneratedId annotation, Member id, GeneratorCreationContext context) {
        location = "@GeneratedId on " + id.getDeclaringClass().getName() + "." + id.getName();
        attribute = id instanceof Method ? id.getName().replaceFirst("^get", "") : id.getName();
        Type declared = id instanceof Method getter ? getter.getGenericReturnType() : ((Field) id).getGenericType();
        Class<?> type = declared instanceof Class<?> plain ? plain : mappedType(context);
        if (type != long.class && !type.isAssignableFrom(Long.class)) {
            throw new ConfigurationException(
                    location + " needs the type Long or long, but the id is " + type.getName());
        }
        Object setting = context.getServiceRegistry()
                .requireService(ConfigurationService.class)
                .getSettings()
                .get(SETTING);
        if (!(setting instanceof Source source)) {
            throw new ConfigurationException(location + " has no generators. Add HibernateIds.settings(...) to the"
                    + " settings of Hibernate. In a test slice of Spring Boot, add @InMemoryLocksAndIds");
        }
        ids = source.generators.apply(annotation.value());
        if (ids == null) {
            throw new ConfigurationException(location + " has no generator for the tag '" + annotation.value()
                    + "'. Return one from the function that you pass to HibernateIds.settings");
        }
        keepAssigned = annotation.keepAssigned();
        source.starting.add(new ExistingRows.Id(context.getPersistentClass(), attribute, ids));
    }

    /** Returns what a type variable stands for. For a part of an ID, Hibernate 6 names the whole ID, or nothing. */
    private Class<?> mappedType(GeneratorCreationContext context) {
        Property property = context.getProperty();
        if (property != null && !property.isComposite()) {
            return property.getType().getReturnedClass();
        }
        return context.getPersistentClass().getIdentifier() instanceof Component id
                ? id.getProperties().stream()
                        .filter(part -> part.getName().equalsIgnoreCase(attribute))
                        .<Class<?>>map(part -> part.getType().getReturnedClass())
                        .findFirst()
                        .orElse(Long.class)
                : Long.class;
    }

    @Override
    public Object generate(
            SharedSessionContractImplementor session,
            @Nullable Object entity,
            @Nullable Object current,
            EventType event) {
        Object found = keepAssigned || entity == null ? current : unnoticed(session, entity);
        if (!(found instanceof Long assigned) || assigned == 0) {
            return Objects.requireNonNull(ids).next();
        }
        if (!keepAssigned) {
            throw new IdentifierGenerationException(location + " got a new entity that already has the id " + assigned
                    + ". Leave the id empty, or write keepAssigned = true");
        }
        return assigned;
    }

    /** Returns the entity's ID in the cases in which Hibernate would overwrite it without a check. */
    private @Nullable Object unnoticed(SharedSessionContractImplementor session, Object entity) {
        EntityPersister persister = session.getEntityPersister(null, entity);
        if (persister.getIdentifierType() instanceof CompositeType parts) {
            Object id = persister.getIdentifier(entity, session);
            String[] names = parts.getPropertyNames();
            for (int index = 0; id != null && index < names.length; index++) {
                if (names[index].equalsIgnoreCase(attribute)) {
                    return parts.getPropertyValue(id, index, session);
                }
            }
            return null;
        }
        return session instanceof StatelessSession ? persister.getIdentifier(entity, session) : null;
    }

    @Override
    public boolean allowAssignedIdentifiers() {
        return keepAssigned;
    }

    @Override
    public EnumSet<EventType> getEventTypes() {
        return EnumSet.of(EventType.INSERT);
    }

    /** Hibernate ends its refusal of {@code insert ... select} with this text. */
    @Override
    public String toString() {
        return location
                + ", whose ids the database cannot compute. Select the ids too, or persist the entities one by one";
    }
}
