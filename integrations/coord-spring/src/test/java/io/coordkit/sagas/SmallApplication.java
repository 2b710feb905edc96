package io.coordkit.sagas;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.ClassUtils;

/** Applications with only those auto-configurations that sagas and messages need. They start quickly. */
public final class SmallApplication {
    private SmallApplication() {}

    /** Returns a context that is not refreshed yet. */
    public static AnnotationConfigApplicationContext with(Class<?> beans, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(properties).applyTo(context);
        context.register(beans);
        ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.matches("io.coordkit.spring.(Coordkit|Participant|Outbox|Saga)AutoConfiguration"))
                .forEach(name -> context.register(ClassUtils.resolveClassName(name, null)));
        return context;
    }
}
