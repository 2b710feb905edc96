package io.coordkit.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * A test annotation that provides in-memory locks and IDs, which need no server, whatever stores the properties name.
 * It works with {@code @SpringBootTest}, and with slices such as {@code @DataJpaTest}. The tests need the module
 * {@code coord-memory}.
 *
 * <p>Each application context has its own locks, and {@link Locked} methods use them. There is a generator for each
 * sequence name ({@code tag}) that has properties. Whatever type is configured, its IDs count up from a 16-digit
 * number. Lock clients and generators that the application defines as its own beans are not replaced. Never use this
 * annotation in production, because other processes see neither the locks nor the IDs.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration({InMemoryAutoConfiguration.class, HibernateIdsAutoConfiguration.class})
public @interface InMemoryLocksAndIds {}
