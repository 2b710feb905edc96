package io.coordkit.spring;

import io.coordkit.id.IdGenerator;
import java.util.Locale;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Registers a bean for each tag of IDs that has properties. For the tag {@code order}, the bean is called
 * {@code orderIds} and has the qualifier {@code order}. If the application has a bean of that name, it replaces this
 * one.
 */
final class IdRegistrar implements ImportBeanDefinitionRegistrar {
    private final Environment environment;

    IdRegistrar(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
        if (!"false".equalsIgnoreCase(environment.getProperty("coordkit.enabled"))) {
            register(environment, registry, CoordkitAutoConfiguration.PARTS);
        }
    }

    /** @param factory the name of a bean whose method {@code ids} takes the tag and the name of the new bean */
    static void register(Environment environment, BeanDefinitionRegistry registry, String factory) {
        for (String tag : SettingSource.tags(environment)) {
            String name = beanName(tag);
            if (!registry.containsBeanDefinition(name)) {
                RootBeanDefinition ids = new RootBeanDefinition();
                ids.setTargetType(IdGenerator.class);
                ids.setFactoryBeanName(factory);
                ids.setFactoryMethodName("ids");
                if (factory.equals(CoordkitAutoConfiguration.PARTS)) {
                    ids.setDestroyMethodName(""); // see PartCloser
                }
                ids.getConstructorArgumentValues().addIndexedArgumentValue(0, tag);
                ids.getConstructorArgumentValues().addIndexedArgumentValue(1, name);
                ids.addQualifier(new AutowireCandidateQualifier(Qualifier.class, tag));
                registry.registerBeanDefinition(name, ids);
            }
        }
    }

    /**
     * Lets {@code @Qualifier("order")} find the application's own bean {@code orderIds}. This needs an alias, because
     * the name of a bean with a qualifier no longer works as its qualifier.
     */
    static void addAliases(ConfigurableListableBeanFactory beans, Environment environment) {
        for (String name : beans.getBeanNamesForType(IdGenerator.class, true, false)) {
            if (name.matches(".+Ids")
                    && beans.containsBeanDefinition(name)
                    && beans.getBeanDefinition(name) instanceof AbstractBeanDefinition own
                    && own.getQualifiers().isEmpty()) {
                String tag = SettingSource.tags(environment).stream()
                        .filter(each -> beanName(each).equals(name))
                        .findFirst()
                        .orElse(name.replaceFirst("Ids$", "")
                                .replaceAll("(?<=.)([A-Z])", "-$1")
                                .toLowerCase(Locale.ROOT));
                if (!beans.containsBean(tag)) {
                    beans.registerAlias(name, tag);
                }
            }
        }
    }

    /** Turns {@code order-item} into {@code orderItemIds}. */
    static String beanName(String tag) {
        StringBuilder name = new StringBuilder();
        for (String word : tag.split("[^A-Za-z0-9]+", -1)) {
            name.append(
                    name.isEmpty() || word.isEmpty()
                            ? word
                            : Character.toUpperCase(word.charAt(0)) + word.substring(1));
        }
        return name + "Ids";
    }
}
