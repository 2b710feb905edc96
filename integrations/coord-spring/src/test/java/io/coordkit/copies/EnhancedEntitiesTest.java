package io.coordkit.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.enhance.spi.UnloadedClass;
import org.hibernate.bytecode.enhance.spi.UnloadedField;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.ReflectionSupport;
import org.springframework.core.OverridingClassLoader;
import org.springframework.util.ClassUtils;

/** Runs {@link CallerEntitiesTest} again, with entities that are enhanced as by Hibernate's build plugin. */
@Tag("extended")
class EnhancedEntitiesTest {
    private static Class<?> tests;

    @BeforeAll
    static void start() throws ClassNotFoundException {
        ClassLoader loader = new EnhancingLoader();
        assertThat(loader.loadClass(Order.class.getName())).isAssignableTo(SelfDirtinessTracker.class);
        tests = loader.loadClass(CallerEntitiesTest.class.getName());
        ClassLoader usual = ClassUtils.overrideThreadContextClassLoader(loader);
        try {
            invokeAll(BeforeAll.class, null);
        } finally {
            ClassUtils.overrideThreadContextClassLoader(usual);
        }
    }

    @AfterAll
    static void stop() {
        invokeAll(AfterAll.class, null);
    }

    @TestFactory
    Stream<DynamicTest> enhancedEntities_giveTheSameResults() {
        return findAnnotatedMethods(tests, Testable.class, TOP_DOWN).stream()
                .filter(test ->
                        !test.getName().matches("exhaustedPool_.*|ownWritesPastTheirTimeLimit_.*")) // take seconds
                .flatMap(EnhancedEntitiesTest::cases);
    }

    private static Stream<DynamicTest> cases(Method test) {
        if (test.getParameterCount() == 0) {
            return Stream.of(dynamicTest(test.getName(), () -> run(test)));
        }
        Class<?> type = test.getParameterTypes()[0];
        return Stream.of(type.isEnum() ? type.getEnumConstants() : new Object[] {true, false})
                .map(value -> dynamicTest(test.getName() + " " + value, () -> run(test, value)));
    }

    private static void run(Method test, Object... arguments) {
        Object instance = ReflectionSupport.newInstance(tests);
        try {
            invokeAll(BeforeEach.class, instance);
            invokeMethod(test, instance, arguments);
        } finally {
            invokeAll(AfterEach.class, instance);
        }
    }

    private static void invokeAll(Class<? extends Annotation> annotation, @Nullable Object instance) {
        findAnnotatedMethods(tests, annotation, TOP_DOWN).forEach(method -> invokeMethod(method, instance));
    }

    /** Loads the classes of this package again. */
    private static final class EnhancingLoader extends OverridingClassLoader {
        private final Enhancer enhancer = BytecodeProviderInitiator.buildDefaultBytecodeProvider()
                .getEnhancer(new DefaultEnhancementContext() {
                    @Override
                    public boolean doBiDirectionalAssociationManagement(UnloadedField field) {
                        return false; // the plugin's default
                    }

                    @Override
                    public boolean doExtendedEnhancement(UnloadedClass type) {
                        return true; // the tests use fields, where an application calls getters and setters
                    }
                });

        EnhancingLoader() {
            super(EnhancedEntitiesTest.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(Order.class.getName()) || name.startsWith(CallerEntitiesTest.class.getName());
        }

        @Override
        protected byte[] transformIfNecessary(String name, byte[] bytes) {
            return Objects.requireNonNullElse(enhancer.enhance(name, bytes), bytes);
        }
    }
}
