import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations of one build share the classes of Error Prone and NullAway. Otherwise the compiler loads them
 * for each module twice, and the JVM compiles them to machine code each time.
 *
 * <p>{@code mvnw} puts this class on Maven's boot class path, and {@code pom.xml} names it to the compiler. If Maven is
 * started in another way, the compiler does not find it. The build then does the same checks, only more slowly.
 */
public final class SharedLinter extends ClassLoader {
    private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    /** The compiler calls this constructor with the jars of a module's annotation processors and plugins. */
    public SharedLinter(URL[] jars, ClassLoader compiler) {
        super(LOADERS.computeIfAbsent(Arrays.toString(jars), key -> new URLClassLoader(jars, compiler)));
    }
}
