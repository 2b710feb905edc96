package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

class NativeHintsTest {
    private final RuntimeHints hints = new RuntimeHints();

    @Test
    void nativeImage_hasTheFilesProxiesAndDrivers() throws Exception {
        new NativeHints().registerHints(hints, getClass().getClassLoader());
        for (String kind : new String[] {"lua", "sql"}) {
            assertThat(resources(kind))
                    .isNotEmpty()
                    .allMatch(file ->
                            RuntimeHintsPredicates.resource().forResource(file).test(hints));
        }
        for (Class<?> type : new Class<?>[] {Connection.class, PreparedStatement.class}) {
            assertThat(RuntimeHintsPredicates.proxies().forInterfaces(type)).accepts(hints);
        }
        assertThat(RuntimeHintsPredicates.reflection()
                        .onType(JdbcDataSource.class)
                        .withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS))
                .accepts(hints);
    }

    /** The files of Coordkit on the class path whose names end like this. */
    private static Stream<String> resources(String kind) throws IOException {
        Resource[] found =
                new PathMatchingResourcePatternResolver().getResources("classpath*:io/coordkit/**/*." + kind);
        return Stream.of(found)
                .map(Resource::getDescription)
                .map(text -> text.replaceAll(".*(io/coordkit/[^\\]]*).*", "$1"));
    }
}
