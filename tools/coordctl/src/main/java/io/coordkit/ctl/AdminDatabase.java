package io.coordkit.ctl;

import io.coordkit.ConfigurationException;
import io.coordkit.CoordException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.SagaSetting;
import io.coordkit.config.internal.StoreSetting;
import io.coordkit.console.internal.outbox.MessageSection;
import io.coordkit.console.internal.saga.SagaSection;
import io.coordkit.console.internal.section.Section;
import io.coordkit.internal.sql.SqlFailureKind;
import io.coordkit.jdbc.internal.source.DriverLogin;
import io.coordkit.jdbc.internal.source.EmbeddedFiles;
import io.coordkit.jdbc.internal.source.OwnPool;
import io.coordkit.jdbc.internal.source.UrlSource;
import io.coordkit.sql.JdbcUrl;
import io.coordkit.txn.outbox.SqlOutbox;
import io.coordkit.txn.saga.SqlSagas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens the operators' view of sagas, messages or branches at its first use, and again after a failure. It runs no
 * saga, delivers no message and creates nothing. Embedded H2 is open only during a call. Thread-safe.
 */
final class AdminDatabase<A> implements Supplier<A> {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);
    private static final int CONNECTIONS = 4;

    private final CommandContext call;
    private final BiFunction<DataSource, Optional<String>, A> open;
    private final Optional<String> schema;
    private final String name;
    private final UrlSource direct;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable DataSource source;
    private @Nullable A admin;

    private static <A> AdminDatabase<A> of(
            CommandContext call, String part, BiFunction<DataSource, Optional<String>, A> open) {
        Optional<String> uri =
                call.application().uri().filter(any -> !call.application().has(part));
        Settings settings = uri.isPresent()
                ? call.application().part(part)
                : call.application().require(part);
        String url = uri.orElseGet(() -> SagaSetting.DATABASE.get(settings));
        return new AdminDatabase<>(
                call, part, settings, uri.isPresent() ? "--uri" : settings.fullKey("database"), url, true, open);
    }

    /**
     * @param key the setting or option that has given the URL
     * @param writes false leaves the files of embedded H2 as they are
     */
    AdminDatabase(
            CommandContext call,
            String part,
            Settings settings,
            String key,
            String url,
            boolean writes,
            BiFunction<DataSource, Optional<String>, A> open) {
        String setting = key + " is '" + JdbcUrl.place(url) + "'";
        if (!url.startsWith("jdbc:")) {
            throw new ConfigurationException(setting + ", but must be a JDBC URL");
        }
        this.call = call;
        this.open = open;
        this.schema = StoreSetting.SCHEMA.find(settings);
        this.name = "The database of the " + part + " (" + setting + ")";
        this.direct = new UrlSource(
                EmbeddedFiles.existing(url, writes),
                DriverLogin.of(settings, "", url),
                CONNECT_TIMEOUT,
                ANSWER_TIMEOUT);
        this.source = EmbeddedFiles.isUrl(url) ? direct : null;
    }

    static SagaSection sagas(CommandContext call) {
        return new SagaSection(of(call, "sagas", (source, schema) -> {
            SqlSagas.Builder builder = SqlSagas.builder(source);
            schema.ifPresent(builder::schema);
            return builder.openAdmin();
        }));
    }

    static MessageSection messages(CommandContext call) {
        return new MessageSection(of(call, "outbox", (source, schema) -> {
            SqlOutbox.Builder builder = SqlOutbox.builder(source);
            schema.ifPresent(builder::schema);
            return builder.openAdmin();
        }));
    }

    /** Returns the sections for the console, as far as the application has sagas and an outbox. */
    static List<Section> sections(CommandContext call) {
        List<Section> sections = new ArrayList<>();
        if (call.application().has("sagas")) {
            SagaSection sagas = sagas(call);
            sections.addAll(List.of(sagas, sagas.versions()));
        }
        if (call.application().has("outbox")) {
            MessageSection messages = messages(call);
            sections.addAll(List.of(messages, messages.backlog()));
        }
        return sections;
    }

    @Override
    public A get() {
        lock.lock();
        try {
            if (source == null) {
                source = call.closeLater(OwnPool.open(direct, "coordctl", CONNECTIONS, CONNECT_TIMEOUT, name));
            }
            if (admin == null) {
                admin = open.apply(source, schema);
            }
            return admin;
        } catch (CoordException e) {
            throw SqlFailureKind.cause(e)
                    .map(cause -> EmbeddedFiles.failure(name, cause))
                    .orElse(e);
        } finally {
            lock.unlock();
        }
    }
}
