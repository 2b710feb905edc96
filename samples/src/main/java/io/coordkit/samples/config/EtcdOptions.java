package io.coordkit.samples.config;

import io.coordkit.samples.service.StartupException;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keys in etcd with options, such as {@code coordkit/order/limit} for {@code --limit} of the program {@code order}.
 *
 * <p>A change is usually known at once, through a watch. The keys are also read once a minute, in case the watch has
 * ended. While etcd is away, the last known values stay. The connection is not encrypted, and has no user. Thread-safe.
 */
final class EtcdOptions implements Source, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EtcdOptions.class);
    private static final String MEMBER = "([\\w.-]+|\\[[\\da-fA-F:]+]):\\d{1,5}";
    private static final Pattern FORMAT = Pattern.compile("etcd://" + MEMBER + "(," + MEMBER + ")*");
    /** How long to try to connect. */
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    /** How long to wait for the answer of a server that is connected. */
    private static final Duration READ_LIMIT = Duration.ofSeconds(30);

    private static final Duration READ_EVERY = Duration.ofMinutes(1);

    private final Client client;
    private final String directory;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread created = new Thread(task, "etcd-options");
        created.setDaemon(true);
        return created;
    });
    private volatile Map<String, String> values = Map.of();

    private EtcdOptions(Client client, String directory) {
        this.client = client;
        this.directory = directory;
    }

    /**
     * Connects and reads the options.
     *
     * @param place where the address was given, for messages
     * @throws StartupException if the address is malformed, or etcd does not answer
     */
    static EtcdOptions open(String place, String address, String program) {
        if (!FORMAT.matcher(address).matches()) {
            throw new StartupException(
                    place + " must look like etcd://HOST:PORT[,HOST:PORT...], without a user and a password");
        }
        List<URI> members = Arrays.stream(address.substring("etcd://".length()).split(","))
                .map(member -> URI.create("http://" + member))
                .toList();
        Client client = Client.builder()
                .endpoints(members)
                .waitForReady(false)
                .connectTimeout(CONNECT_LIMIT)
                .retryMaxDuration(CONNECT_LIMIT)
                .build();
        EtcdOptions options = new EtcdOptions(client, "coordkit/" + program + "/");
        try {
            options.values = options.read();
            return options;
        } catch (ExecutionException | TimeoutException e) {
            options.close();
            throw new StartupException(place + ": etcd at " + address + " does not answer", e);
        } catch (InterruptedException e) {
            options.close();
            Thread.currentThread().interrupt();
            throw new StartupException(place + ": interrupted while reading options", e);
        }
    }

    private Map<String, String> read() throws ExecutionException, InterruptedException, TimeoutException {
        return client
                .getKVClient()
                .get(bytes(directory), GetOption.builder().isPrefix(true).build())
                .get(READ_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .getKvs()
                .stream()
                .collect(Collectors.toMap(
                        pair -> text(pair.getKey()).substring(directory.length()),
                        pair -> text(pair.getValue()).strip()));
    }

    /**
     * Reports each option whose value has changed, on a single thread.
     *
     * @param changed receives the name of the option
     */
    void watch(Consumer<String> changed) {
        WatchOption all =
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
        Watch.Listener listener = Watch.listener(
                response -> thread.execute(() -> refresh(changed)),
                failure -> log.debug("The watch of {} was interrupted", directory, failure));
        client.getWatchClient().watch(bytes(directory), all, listener);
        ScheduledFuture<?> unusedReads = thread.scheduleWithFixedDelay(
                () -> refresh(changed), READ_EVERY.toMillis(), READ_EVERY.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void refresh(Consumer<String> changed) {
        Map<String, String> before = values;
        try {
            values = read();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("The options in etcd cannot be read, so their last values stay in use: {}", e.toString());
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        Stream.concat(before.keySet().stream(), values.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.get(name), values.get(name)))
                .forEach(changed);
    }

    @Override
    public Optional<String> value(String option) {
        return Optional.ofNullable(values.get(option));
    }

    @Override
    public String place(String option) {
        return "etcd key " + directory + option;
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static String text(ByteSequence bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        client.close();
    }
}
