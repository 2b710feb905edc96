package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.spi.RangeAllocatorProvider;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Opens range allocators for {@code jdbc:} URLs. {@link SqlRangeAllocator} lists the settings.
 *
 * <p>The setting {@code store} can also contain several URLs, separated by white space. They form a
 * {@link SqlRangeGroup}, and the databases are numbered from 1 in this order. The setting {@code databases} is then
 * required and is the greatest number of databases that there can ever be. If you remove a database for good, write
 * {@code -} in its place, so that the others keep their numbers.
 */
public final class SqlRangeProvider implements RangeAllocatorProvider {
    private static final String REMOVED = "-";

    /** Called by {@link java.util.ServiceLoader}. */
    public SqlRangeProvider() {}

    @Override
    public Set<String> schemes() {
        return Set.of("jdbc");
    }

    @Override
    public RangeAllocator open(String uri, Settings settings) {
        Properties login = new Properties();
        settings.text("user").ifPresent(user -> login.setProperty("user", user));
        settings.text("password").ifPresent(password -> login.setProperty("password", password));
        Optional<Integer> limit = settings.integer("databases");
        String[] urls = uri.split("\\s+", -1);
        SqlRangeOptions options = options(settings);
        if (limit.isEmpty() && urls.length == 1) {
            return SqlRangeAllocator.connect(uri, login, options);
        }
        SqlRangeGroup group = SqlRangeGroup.of(
                limit.orElseThrow(() -> new IllegalArgumentException("several databases need the setting databases,"
                        + " the greatest number of databases that there can ever be. It must never change")),
                options);
        for (int i = 0; i < urls.length; i++) {
            if (!urls[i].equals(REMOVED)) {
                group.add(i + 1, urls[i], login);
            }
        }
        return group;
    }

    private static SqlRangeOptions options(Settings settings) {
        SqlRangeOptions options = SqlRangeOptions.DEFAULTS;
        return options.withStep(settings.integer("step").orElse(options.step()))
                .withTable(settings.choice("table", List.of(SqlRangeTable.values()), SqlRangeTable::settingName)
                        .orElse(options.table()));
    }

    @Override
    public Optional<RangeAllocator> using(Object client, Settings settings) {
        return client instanceof DataSource dataSource
                ? Optional.of(SqlRangeAllocator.using(dataSource, options(settings)))
                : Optional.empty();
    }
}
