package io.coordkit.spring;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;

/** Libraries on the class path that only some of the tests' applications have. */
public enum Libraries {
    JPA("\\.(jpa|hibernate)\\."),
    FLYWAY("\\.flyway\\."),
    LIQUIBASE("\\.liquibase\\."),
    MYBATIS("mybatis"),
    JOOQ("\\.jooq\\."),
    SECURITY("\\.security\\.");

    private final Pattern packages;

    Libraries(String packages) {
        this.packages = Pattern.compile(packages);
    }

    /** Returns a property that switches off the auto-configurations of the other libraries, in any Spring Boot. */
    public static String only(Libraries... wanted) {
        return ImportCandidates.load(AutoConfiguration.class, Libraries.class.getClassLoader()).getCandidates().stream()
                .filter(name -> Arrays.stream(values())
                        .anyMatch(library -> !List.of(wanted).contains(library)
                                && library.packages.matcher(name).find()))
                .collect(Collectors.joining(",", "spring.autoconfigure.exclude=", ""));
    }
}
