package io.coordkit.product.stores;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.coordkit.CoordException;
import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.internal.PastedPasswords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** No piece of a password appears in an exception, its causes, a log or the description of a component. */
@Isolated("reads the log")
class PasswordsInAddressesTest {
    private final PastedPasswords passwords = new PastedPasswords();

    @TempDir
    private Path folder = Path.of("unset");

    /** All forms run at once, because a pool waits a second after a failure. PostgreSQL's driver uses the JDK's log. */
    @Test
    void passwordInAnAddress_appearsNowhere() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream log = new PrintStream(bytes, true, UTF_8);
        PrintStream out = System.out;
        Handler handler = new StreamHandler(log, new SimpleFormatter());
        ExecutorService threads = Executors.newCachedThreadPool();
        Logger.getLogger("").addHandler(handler);
        System.setOut(log);
        try {
            List<Future<Path>> runs = threads.invokeAll(PastedPasswords.forms()
                    .<Callable<Path>>map(form -> () -> tryForm(form))
                    .toList());
            assertThat(runs).allSatisfy(run -> assertThatCode(run::get).doesNotThrowAnyException());
        } finally {
            System.setOut(out);
            Logger.getLogger("").removeHandler(handler);
            handler.flush();
            threads.shutdown();
        }
        assertThat(bytes.toString(UTF_8)).as("the log is captured").contains("Store of");
        passwords.assertNoneIn("the log", bytes.toString(UTF_8));
    }

    private Path tryForm(String form) throws IOException {
        Path own = Files.createTempDirectory(folder, "form");
        Path file = Files.writeString(Files.createTempFile(folder, "password", ""), "another");
        passwords.assertHidden(form, own, given -> {
            Map<String, String> settings = new HashMap<>(given);
            // These clients retry for seconds. A second password stops them after parsing, if they have found the
            // first.
            if (form.matches("\\S+ (red|etcd|zk).*")) {
                String start = form.startsWith("ids") ? "coordkit.ids.order.worker-" : "coordkit.locks.";
                settings.put(start + "password-file", file.toString());
            }
            return outputOfStart(settings);
        });
        return own;
    }

    private static String outputOfStart(Map<String, String> settings) {
        try (Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings))) {
            return kit.openStores() + " " + kit.openParts();
        } catch (CoordException | IllegalArgumentException e) {
            assertThat(e.getMessage()).as("the test has all modules").doesNotContain("Here you need");
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            return trace.toString();
        }
    }
}
