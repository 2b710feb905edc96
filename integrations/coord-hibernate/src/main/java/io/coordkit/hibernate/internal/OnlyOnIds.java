package io.coordkit.hibernate.internal;

import io.coordkit.ConfigurationException;
import io.coordkit.hibernate.GeneratedId;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.binder.AttributeBinder;
import org.hibernate.boot.spi.MetadataBuildingContext;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.jspecify.annotations.Nullable;

/** Stops the start if {@link GeneratedId} is on an attribute that is no ID. Hibernate would silently store NULL. */
public final class OnlyOnIds implements AttributeBinder<GeneratedId> {
    @Override
    public void bind(
            GeneratedId annotation,
            MetadataBuildingContext context,
            @Nullable PersistentClass entity,
            Property property) {
        // The class of one entity's ID may be an ordinary value in other entities.
        List<String> idClasses = context.getMetadataCollector().getEntityBindingMap().values().stream()
                .flatMap(each -> each.getIdentifier() instanceof Component id
                        ? Stream.ofNullable(id.getComponentClassName())
                        : Stream.empty())
                .toList();
        if (entity != null && contains(entity.getProperties(), property, idClasses)) {
            throw new ConfigurationException("@GeneratedId on '" + property.getName() + "' of " + entity.getEntityName()
                    + " has no effect, because that attribute is not the id. Write it beside @Id. Or remove it, and"
                    + " set the attribute to next() of the IdGenerator for '" + annotation.value() + "'");
        }
    }

    private static boolean contains(List<Property> properties, Property wanted, List<String> idClasses) {
        return properties.stream()
                .filter(each -> !each.isSynthetic() && !each.getName().equals("_identifierMapper"))
                .anyMatch(each -> each.equals(wanted)
                        || (each.getValue() instanceof Component part
                                && !idClasses.contains(String.valueOf(part.getComponentClassName()))
                                && contains(part.getProperties(), wanted, idClasses)));
    }
}
