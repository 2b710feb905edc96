package io.coordkit.hibernate.internal;

import io.coordkit.id.IdGenerator;
import io.coordkit.id.internal.UsedIds;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.SessionFactoryObserver;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.config.spi.ConfigurationService;
import org.hibernate.engine.jdbc.connections.spi.JdbcConnectionAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.mapping.Column;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Table;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Makes new sequences of entities start above the IDs in their tables. It reads these at startup, because a read in
 * the first insert would start the snapshot of the caller's transaction. Hibernate finds it as a service.
 */
public final class ExistingRows implements Integrator {

    /** An attribute with {@code GeneratedId}, which is the entity's ID or a part of it. */
    record Id(@Nullable PersistentClass entity, String attribute, IdGenerator ids) {}

    @Override
    public void integrate(Metadata metadata, BootstrapContext context, SessionFactoryImplementor factory) {
        Object setting = context.getServiceRegistry()
                .requireService(ConfigurationService.class)
                .getSettings()
                .get(EntityIdGenerator.SETTING);
        if (setting instanceof EntityIdGenerator.Source source) {
            factory.addObserver(new SessionFactoryObserver() {
                private static final long serialVersionUID = 1L;

                @Override
                public void sessionFactoryCreated(SessionFactory created) {
                    // Several factories can share their settings.
                    List<Id> own = source.starting.stream()
                            .filter(id -> id.entity == null
                                    || metadata.getEntityBindings().contains(id.entity))
                            .toList();
                    source.starting.removeAll(own);
                    own.stream().distinct().forEach(id -> skipRows(id, factory));
                }
            });
        }
    }

    private static void skipRows(Id id, SessionFactoryImplementor factory) {
        PersistentClass entity = id.entity;
        if (entity == null) {
            return;
        }
        List<Column> columns = entity.getIdentifier() instanceof Component parts
                ? parts.getProperties().stream()
                        .filter(part -> part.getName().equalsIgnoreCase(id.attribute))
                        .flatMap(part -> part.getColumns().stream())
                        .toList()
                : entity.getIdentifier().getColumns();
        // With TABLE_PER_CLASS, each subclass has its own rows.
        List<Table> tables = Stream.concat(Stream.of(entity), entity.getSubclasses().stream())
                .map(PersistentClass::getIdentityTable)
                .filter(Table::isPhysicalTable)
                .distinct()
                .toList();
        JdbcConnectionAccess database = factory.getJdbcServices().getBootstrapJdbcConnectionAccess();
        for (Table table : tables) {
            for (Column column : columns) {
                String tableName = factory.getSqlStringGenerationContext().format(table.getQualifiedTableName());
                String columnName =
                        column.getQuotedName(factory.getJdbcServices().getDialect());
                UsedIds.skipIfNew(
                        id.ids,
                        () -> UsedIds.greatest(tableName, columnName, query -> {
                            Connection connection = database.obtainConnection();
                            try {
                                return query.run(connection);
                            } finally {
                                database.releaseConnection(connection);
                            }
                        }));
            }
        }
    }

    /** Hibernate 6 has no default for this method. */
    @Override
    public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry services) {}
}
