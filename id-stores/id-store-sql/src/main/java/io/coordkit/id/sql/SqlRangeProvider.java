package io.coordkit.id.sql;

import io.coordkit.config.Settings;
import io.coordkit.config.internal.SegmentSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.id.RangeAllocator;
import io.coordkit.id.spi.RangeAllocatorProvider;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.jdbc.internal.source.DriverLogin;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Opens allocators that reserve ranges of IDs in a SQL database. This provider handles {@code jdbc:} URLs.
 * {@link SqlRangeAllocator} lists the settings.
 *
 * <p>The setting {@code store} can also contain several URLs, separated by white space. They form a
 * {@link SqlRangeGroup}, and the databases are numbered from 1 in this order. The setting {@code databases} is then
 * required and is the greatest number of databases that there can ever be. If you remove a database for good, write
 * {@code -} in its place, so that the others keep their numbers.
 */
class SqlRangeProvider extends PartContext.Aware implements RangeAllocatorProvider {
    private static final String REMOVED = "-";

    /** A parameter of a URL may contain blanks too. */
    private static final Pattern BETWEEN_URLS = Pattern.compile("(?<!\\s)\\s++(?=jdbc:|-(\\s|$))");

    /** The public class that {@link java.util.ServiceLoader} needs. Other packages cannot name it. */
    public static final class Service extends SqlRangeProvider {}

    @Override
    public Set<String> schemes() {
        return Set.of("jdbc");
    }

    @Override
    public RangeAllocator open(String uri, Settings settings) {
        DriverLogin login = DriverLogin.of(settings, "", uri);
        Optional<String> schema = StoreSetting.SCHEMA.find(settings);
        Optional<Integer> limit = SegmentSetting.DATABASES.find(settings);
        String[] urls = BETWEEN_URLS.split(uri, -1);
        SqlRangeOptions options = options(settings);
        if (limit.isEmpty() && urls.length == 1) {
            return SqlRangeAllocator.open(
                    IdDatabase.at(uri, login, schema, context()), options, isTableChosen(settings));
        }
        SqlRangeGroup group = SqlRangeGroup.of(
                limit.orElseThrow(() -> new IllegalArgumentException(
                        "several databases need the setting " + SegmentSetting.DATABASES.key(settings)
                                + ", the greatest number of databases that there can ever be. It must never change")),
                options);
        for (int i = 0; i < urls.length; i++) {
            if (!urls[i].equals(REMOVED)) {
                group.add(i + 1, IdDatabase.at(urls[i], login, schema, context()));
            }
        }
        return group;
    }

    private static boolean isTableChosen(Settings settings) {
        return SegmentSetting.TABLE_KIND.find(settings).isPresent();
    }

    private static SqlRangeOptions options(Settings settings) {
        return SqlRangeOptions.DEFAULTS
                .withStep(SegmentSetting.STEP.get(settings))
                .withTable(SegmentSetting.TABLE_KIND.choice(settings, SqlRangeTable.class));
    }

    @Override
    public Optional<RangeAllocator> using(Object client, Settings settings) {
        return client instanceof DataSource dataSource
                ? Optional.of(SqlRangeAllocator.open(
                        IdDatabase.of(dataSource, StoreSetting.SCHEMA.find(settings), context()),
                        options(settings),
                        isTableChosen(settings)))
                : Optional.empty();
    }
}
