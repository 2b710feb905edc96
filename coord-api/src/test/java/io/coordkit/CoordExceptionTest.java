package io.coordkit;

import static io.coordkit.CoordException.Kind.LOST;
import static io.coordkit.CoordException.Kind.NOT_CONFIGURED;
import static io.coordkit.CoordException.Kind.OUTCOME_UNKNOWN;
import static io.coordkit.CoordException.Kind.REFUSED;
import static io.coordkit.CoordException.Kind.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.coordkit.CoordException.Kind;
import io.coordkit.id.IdUnavailableException;
import io.coordkit.id.WorkerLeaseLostException;
import io.coordkit.lock.LockLostException;
import io.coordkit.lock.LockTimeoutException;
import io.coordkit.lock.LockUnreachableException;
import io.coordkit.txn.AlreadyCommittedException;
import io.coordkit.txn.LogUnavailableException;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.OutcomeUnknownException;
import io.coordkit.txn.ParticipantBusyException;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.ReusedGidException;
import io.coordkit.txn.TryFailedException;
import io.coordkit.txn.TxnAbortedException;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.internal.CallFailedException;
import io.coordkit.txn.internal.ChildFailedException;
import io.coordkit.txn.internal.ClosingException;
import io.coordkit.txn.internal.OtherWorkException;
import io.coordkit.txn.spi.TransactionalLog.WorkFailedException;
import io.coordkit.txn.spi.UnreadableEntryException;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoordExceptionTest {
    private static final String PACKAGE = "io/coordkit";

    /** One instance of each class, with the kind that it must have. */
    private static final Map<CoordException, Kind> KINDS = Map.ofEntries(
            Map.entry(new ConfigurationException("bad"), NOT_CONFIGURED),
            Map.entry(new BackendUnreachableException("down", null), UNREACHABLE),
            Map.entry(new LockTimeoutException("a", "busy", null), REFUSED),
            Map.entry(new LockUnreachableException("a", "down", null), UNREACHABLE),
            Map.entry(new LockLostException("a", "expired", null), LOST),
            Map.entry(new IdUnavailableException("a", "down", null), UNREACHABLE),
            Map.entry(new WorkerLeaseLostException("a", 1, "taken"), LOST),
            Map.entry(new RefusedException("out of stock"), REFUSED),
            Map.entry(new TxnException("no answer", null), OUTCOME_UNKNOWN),
            Map.entry(new LogUnavailableException("no answer", null), UNREACHABLE),
            Map.entry(new ParticipantBusyException("no connection", null), REFUSED),
            Map.entry(new TryFailedException("g1", "refused", null), OUTCOME_UNKNOWN),
            Map.entry(
                    catchThrowableOfType(TxnAbortedException.class, new Outcome.Aborted<>("g1", "no")::orElseThrow),
                    REFUSED),
            Map.entry(new CallFailedException("CONFIRM failed", new IOException("full")), OUTCOME_UNKNOWN),
            Map.entry(new ChildFailedException("supplier", "no answer"), OUTCOME_UNKNOWN),
            Map.entry(new ClosingException("g1", "participant", null), OUTCOME_UNKNOWN),
            Map.entry(new OtherWorkException("g1", "in another database"), REFUSED),
            Map.entry(new ReusedGidException("g1", "other requests", null), REFUSED),
            Map.entry(new AlreadyCommittedException("g1", null), OUTCOME_UNKNOWN),
            Map.entry(new OutcomeUnknownException("g1", null), OUTCOME_UNKNOWN),
            Map.entry(new WorkFailedException("g1", new IOException("full")), REFUSED),
            Map.entry(new UnreadableEntryException("g1", "damaged", null), OUTCOME_UNKNOWN));

    @Test
    void kind_everyExceptionClassHasOneOnPurpose() throws Exception {
        Set<Class<?>> listed = KINDS.keySet().stream().map(Object::getClass).collect(Collectors.toSet());
        assertThat(exceptionClasses())
                .as("add a new exception class to the list in this test, with the kind that fits it")
                .isEqualTo(listed);
        KINDS.forEach((exception, kind) ->
                assertThat(exception.kind()).as("%s", exception).isEqualTo(kind));
    }

    @Test
    void kind_ofAWrapperIsThatOfItsCause() {
        ConfigurationException cause = new ConfigurationException("ttl must be at most PT8S");
        assertThat(new LockUnreachableException("a", "no answer", cause).kind()).isEqualTo(NOT_CONFIGURED);
        assertThat(new IdUnavailableException("a", "no range", cause).kind()).isEqualTo(NOT_CONFIGURED);
    }

    @Test
    void kind_ofACallThatMustNotBeRepeated_isOutcomeUnknown() {
        assertThat(BackendUnreachableException.outcomeUnknown("no answer", null).kind())
                .isEqualTo(OUTCOME_UNKNOWN);
    }

    @Test
    void kind_ofALastingIdFailureIsNotConfigured() {
        assertThat(IdUnavailableException.lasting("a", "used up").kind()).isEqualTo(NOT_CONFIGURED);
        assertThat(new IdUnavailableException(NOT_CONFIGURED, "a", "used up", null).isLasting())
                .isTrue();
        assertThat(new IdUnavailableException(REFUSED, "a", "closed", null).isLasting())
                .isFalse();
    }

    @Test
    void kind_ofASubclassThatChoosesNone_isOutcomeUnknown() {
        assertThat(new Unclassified().kind()).isEqualTo(OUTCOME_UNKNOWN);
    }

    /** An application may have classes like this one, which were written before there were kinds. */
    private static final class Unclassified extends CoordException {
        private static final long serialVersionUID = 1L;

        Unclassified() {
            super("of an application", null);
        }
    }

    /** All concrete exception classes of Coordkit on the class path, except those of tests. */
    private static Set<Class<?>> exceptionClasses() throws IOException, URISyntaxException {
        Set<Class<?>> found = new HashSet<>();
        ClassLoader loader = CoordExceptionTest.class.getClassLoader();
        for (URL root : Collections.list(loader.getResources(PACKAGE))) {
            URI uri = root.toURI();
            if (uri.getScheme().equals("jar")) {
                try (FileSystem jar = FileSystems.newFileSystem(uri, Map.of())) {
                    addExceptions(jar.getPath(PACKAGE), found);
                }
            } else if (!Files.exists(Path.of(uri).resolve("CoordExceptionTest.class"))) {
                addExceptions(Path.of(uri), found);
            }
        }
        return found;
    }

    private static void addExceptions(Path directory, Set<Class<?>> found) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.map(file -> PACKAGE + "/"
                            + directory.relativize(file).toString().replace('\\', '/'))
                    .filter(file -> file.endsWith(".class") && !file.endsWith("-info.class"))
                    .map(CoordExceptionTest::load)
                    .filter(type ->
                            CoordException.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers()))
                    .forEach(found::add);
        }
    }

    private static Class<?> load(String file) {
        String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
        try {
            return Class.forName(name, false, CoordExceptionTest.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            throw new AssertionError("Cannot load " + name, e);
        }
    }
}
