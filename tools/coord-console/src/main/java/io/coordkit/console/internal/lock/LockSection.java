package io.coordkit.console.internal.lock;

import io.coordkit.ConfigurationException;
import io.coordkit.config.Settings;
import io.coordkit.config.internal.LockSetting;
import io.coordkit.console.internal.section.ActionRequest;
import io.coordkit.console.internal.section.ActionResult;
import io.coordkit.console.internal.section.ItemDetail;
import io.coordkit.console.internal.section.Section;
import io.coordkit.console.internal.section.SectionPage;
import io.coordkit.console.internal.section.SectionQuery;
import io.coordkit.internal.assembly.PartContext;
import io.coordkit.internal.concurrent.LazyStoreConnection;
import io.coordkit.internal.logging.LogText;
import io.coordkit.internal.logging.SecretMasking;
import io.coordkit.lock.LockAdmin;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.LockStatus;
import io.coordkit.lock.internal.engine.LockOpener;
import io.coordkit.observe.CoordObserver;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The held mutexes and read-write locks of one store. The store is first asked when the section is read. */
public final class LockSection implements Section, AutoCloseable {
    public static final String RELEASE = "release";
    public static final String RELEASE_NOW = "release-now";

    /** The limit of {@link LockAdmin#forceRelease(String, String)}. */
    private static final int MAX_NOTE_LENGTH = 200;

    private final InstantSource clock = InstantSource.system();
    private final int number;
    private final LazyStoreConnection<Map<LockKind, LockAdmin>> admins;
    private final Runnable onClose;

    private LockSection(int number, Supplier<LockClient> client, Runnable onClose) {
        this.number = number;
        this.admins = new LazyStoreConnection<>(() -> LockKind.of(client.get().admin()), any -> {});
        this.onClose = onClose;
    }

    /**
     * Returns the section for a client of the application, which it never closes.
     *
     * @param number tells the sections of several clients apart, from 1
     */
    public static LockSection of(LockClient client, int number) {
        return new LockSection(number, () -> client, () -> {});
    }

    /** Returns a section with its own connection, given the settings below {@code coordkit.locks}. */
    public static LockSection of(Settings settings) {
        LazyStoreConnection<LockClient> client = new LazyStoreConnection<>(() -> open(settings), LockClient::close);
        return new LockSection(1, client, client::close);
    }

    private static LockClient open(Settings settings) {
        String uri = LockSetting.URI.get(settings);
        if (uri.toLowerCase(Locale.ROOT).startsWith("memory:")) {
            throw new ConfigurationException(settings.fullKey("uri") + " keeps the locks in the application's memory,"
                    + " where no other process sees them. Use the console inside the application");
        }
        return LockOpener.open(uri, settings, PartContext.inspecting("locks"), CoordObserver.NONE);
    }

    @Override
    public String name() {
        return number == 1 ? "locks" : "locks-" + number;
    }

    @Override
    public String title() {
        return number == 1 ? "Locks" : "Locks " + number;
    }

    @Override
    public List<String> columns() {
        return HeldLock.COLUMNS;
    }

    @Override
    public List<Filter> filters() {
        return List.of(
                new Filter("prefix", "Name prefix", List.of()),
                new Filter(
                        "kind",
                        "Kind",
                        Arrays.stream(LockKind.values()).map(LockKind::label).toList()));
    }

    @Override
    public List<Action> actions() {
        return List.of(
                new Action(
                        RELEASE,
                        "Release",
                        "The holder loses the lock within a third of its TTL, and is told your name and reason."
                                + " The next client acquires the lock only after that, or when the lock expires.",
                        true),
                new Action(
                        RELEASE_NOW,
                        "Release now",
                        "The next client can acquire the lock at once. The old holder keeps running for up to a"
                                + " third of its TTL. During that time, only fencing tokens protect the data.",
                        false));
    }

    @Override
    public SectionPage list(SectionQuery query) throws InterruptedException {
        return LockListing.page(admins.get(), query, clock);
    }

    @Override
    public Optional<ItemDetail> show(String key) throws InterruptedException {
        return find(Key.parse(key)).map(lock -> lock.detail(clock.instant()));
    }

    private record Key(LockKind kind, String name) {
        /** A name without a kind is a mutex, so that operators can search for it. */
        static Key parse(String key) {
            return Arrays.stream(LockKind.values())
                    .filter(kind -> key.startsWith(kind.key("")))
                    .findFirst()
                    .map(kind -> new Key(kind, key.substring(kind.key("").length())))
                    .orElseGet(() -> new Key(LockKind.MUTEX, key));
        }
    }

    private Optional<HeldLock> find(Key key) throws InterruptedException {
        LockAdmin admin = admins.get().get(key.kind());
        List<LockStatus> holders = admin == null ? List.of() : admin.holders(key.name());
        return holders.isEmpty() ? Optional.empty() : Optional.of(new HeldLock(key.kind(), holders));
    }

    @Override
    public ActionResult act(ActionRequest order) throws InterruptedException {
        boolean isImmediate = order.action().equals(RELEASE_NOW);
        if (!isImmediate && !order.action().equals(RELEASE)) {
            throw new IllegalArgumentException("Locks have no action '" + LogText.excerpt(order.action()) + "'");
        }
        String note = note(order);
        Key key = Key.parse(order.key());
        String subject = "Lock '" + LogText.excerpt(SecretMasking.hide(key.name())) + "' ";
        HeldLock lock = find(key).orElse(null);
        if (lock == null) {
            return new ActionResult(ActionResult.Kind.NOT_FOUND, subject + "is not held");
        }
        if (!order.seen().isEmpty() && !order.seen().equals(lock.token())) {
            return new ActionResult(
                    ActionResult.Kind.CHANGED,
                    subject + "was not released, because its token is now " + lock.token() + " and not " + order.seen()
                            + ". It is held by " + lock.who() + ". Look at the lock again");
        }
        String whenFree = lock.left()
                .map(left -> "in " + (left.toSeconds() + 1) + " s at the latest")
                .orElse("when the holder has noticed this, or its session has ended");
        if (!isImmediate && lock.isRevoked()) {
            return new ActionResult(
                    ActionResult.Kind.REFUSED, subject + "was already released by force. It is free " + whenFree);
        }
        LockAdmin admin = Objects.requireNonNull(admins.get().get(key.kind()));
        long token = lock.holders().get(0).leastToken();
        Optional<LockStatus> was = isImmediate
                ? admin.forceReleaseImmediately(key.name(), token, note)
                : admin.forceRelease(key.name(), token, note);
        if (was.isEmpty()) {
            return new ActionResult(
                    ActionResult.Kind.CHANGED, subject + "has just been released by its holder. Look at it again");
        }
        String next = isImmediate
                ? "It is free now, but the holder may continue to work for a third of its TTL"
                : "It is free " + whenFree;
        return new ActionResult(ActionResult.Kind.DONE, subject + "was taken from " + lock.who() + ". " + next);
    }

    /** Returns the text for the log and the holder. */
    private static String note(ActionRequest order) {
        String who = LogText.line(order.operator()) + ": ";
        String why = LogText.line(order.reason().strip());
        if (why.isEmpty() || who.length() + why.length() > MAX_NOTE_LENGTH) {
            throw new IllegalArgumentException("The reason must not be empty, and may have at most " + MAX_NOTE_LENGTH
                    + " characters together with the operator's name. They have " + (who.length() + why.length()));
        }
        return who + why;
    }

    @Override
    public void close() {
        onClose.run();
    }
}
