package io.coordkit.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.TestSize;
import io.coordkit.testkit.server.FreePort;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Pastes random passwords into an address without encoding them, and checks that no piece of one is shown.
 *
 * <p>A parser may take the user for a host, or what follows an {@code @} or a comma in the password. All these are
 * loopback addresses with closed ports, so even a wrong parser looks up no name and reaches no server.
 */
public final class PastedPasswords {
    private static final String SPECIAL = "/@;?#&,:%=()[] '\"\\+";

    /** Each piece of a password begins with these letters, or is a port. */
    private static final String MARK = "qzx";

    private static final String FORMS = """
            locks.uri redis://:SECRET@SERVER
            locks.uri redis://USER:SECRET@SERVER/1
            locks.uri redis+sentinel://USER:SECRET@SERVER,SERVER/main
            locks.uri redis+cluster://USER:SECRET@SERVER,SERVER
            locks.uri redlock://USER:SECRET@SERVER,SERVER,SERVER
            locks.uri etcd://USER:SECRET@SERVER
            locks.uri zk://USER:SECRET@SERVER/shop
            locks.uri USER:SECRET@SERVER
            ids.order.worker-store redis://USER:SECRET@SERVER
            ids.order.worker-store etcd://USER:SECRET@SERVER
            ids.order.worker-store zk://USER:SECRET@SERVER/shop
            ids.order.worker-store jdbc:mysql://USER:SECRET@SERVER/shop
            locks.uri jdbc:mysql://SERVER/shop?user=app&password=SECRET
            locks.uri jdbc:mysql://(host=127.0.0.1,port=PORT,password=SECRET)/shop
            locks.uri jdbc:mariadb://USER:SECRET@SERVER/shop
            sagas.database jdbc:mariadb://SERVER/shop?user=app&password=SECRET
            outbox.database jdbc:postgresql://USER:SECRET@SERVER/shop
            tcc.log jdbc:postgresql://SERVER/shop?user=app&password=SECRET
            tcc.log jdbc:postgresql://SERVER?password=SECRET
            tcc.log postgresql://USER:SECRET@SERVER/shop
            locks.uri jdbc:h2:mem:absent;IFEXISTS=TRUE;PASSWORD=SECRET
            locks.uri jdbc:absent://USER:SECRET@SERVER/shop
            locks.uri jdbc:absent://SERVER;password=SECRET
            two-phase.databases.a.jdbc-url jdbc:mysql://USER:SECRET@SERVER/shop
            two-phase.databases.a.jdbc-url jdbc:postgresql://SERVER/shop?password=SECRET
            tcc.participants.stock http://USER:SECRET@SERVER/coordkit
            tcc.participants.stock grpc://USER:SECRET@SERVER
            tcc.participants.stock grpc:dns:///USER:SECRET@SERVER
            outbox.destinations.orders kafka://USER:SECRET@SERVER/orders
            """;

    private final long seed = TestSize.seed(PastedPasswords.class);
    private final String port = Integer.toString(FreePort.find());
    private final String portInPassword = Integer.toString(FreePort.find());

    /** Returns a key and the form of an address, separated by a blank, for each kind of address. */
    public static Stream<String> forms() {
        return FORMS.lines();
    }

    /**
     * Tries passwords with one to three special characters. The first seven of those always occur.
     *
     * @param form one of {@link #forms}
     * @param folder an empty folder, for a transaction log
     * @param output uses the settings, and returns all texts that a user could see
     */
    public void assertHidden(String form, Path folder, Function<Map<String, String>, String> output) {
        String[] keyAndAddress = form.split(" ", 2);
        Random random = new Random(seed + form.hashCode());
        for (int i = 0; i < TestSize.of(7, 5 * SPECIAL.length()); i++) {
            String address = keyAndAddress[1]
                    .replace("SERVER", "127.0.0.1:PORT")
                    .replace("PORT", port)
                    .replace("USER", "127.0.0.1")
                    .replace("SECRET", password(SPECIAL.charAt(i % SPECIAL.length()), random));

            assertNoneIn(address, output.apply(settings(keyAndAddress[0], address, folder)));
        }
    }

    /** Asserts that a text has no piece of any password. */
    public void assertNoneIn(String what, String text) {
        assertThat(text.toLowerCase(Locale.ROOT).lines())
                .as("%s with -Dcoordkit.seed=%d", what, seed)
                .noneMatch(
                        Pattern.compile(MARK + "|\\b" + portInPassword + "\\b").asPredicate());
    }

    private static Map<String, String> settings(String key, String address, Path folder) {
        Map<String, String> settings = new HashMap<>(Map.of("coordkit." + key, address));
        String part = key.substring(0, key.indexOf('.'));
        switch (part) {
            case "ids" -> settings.put("coordkit.ids.order.type", "snowflake");
            case "tcc", "two-phase" ->
                settings.putIfAbsent("coordkit." + part + ".log", folder.toUri().toString());
            case "outbox" ->
                settings.putIfAbsent(
                        "coordkit.outbox.database", "jdbc:h2:file:" + folder.resolve("outbox") + ";WRITE_DELAY=0");
            default -> {}
        }
        return settings;
    }

    private String password(char first, Random random) {
        StringBuilder password = new StringBuilder(random.nextBoolean() ? portInPassword : MARK);
        char special = first;
        for (int left = random.nextInt(3); left >= 0; left--) {
            password.append(special);
            if (special == '@' || special == ',') {
                password.append("127.0.0.1:").append(portInPassword).append("/;&?".charAt(random.nextInt(4)));
            }
            password.append(MARK).append(random.nextInt(100));
            special = SPECIAL.charAt(random.nextInt(SPECIAL.length()));
        }
        return password.toString();
    }
}
