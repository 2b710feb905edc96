package io.coordkit.spring;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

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

    /** MySQL's driver hides MariaDB from Hibernate, which then cannot start on MariaDB 11. So this names the dialect. */
    public static HibernateJpaVendorAdapter hibernateFor(DataSource source) {
        HibernateJpaVendorAdapter hibernate = new HibernateJpaVendorAdapter();
        String version = new JdbcTemplate(source).queryForObject("SELECT VERSION()", String.class);
        if (String.valueOf(version).contains("MariaDB")) {
            hibernate.setDatabasePlatform("org.hibernate.dialect.MariaDBDialect");
        }
        return hibernate;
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
