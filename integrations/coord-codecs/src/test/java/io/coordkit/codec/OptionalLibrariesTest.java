package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.txn.Codec;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/** Each class works on a class path that has only its own library. */
class OptionalLibrariesTest {
    private static final String ANNOTATIONS = "com.fasterxml.jackson.annotation.JsonValue";

    @Test
    void protobuf() throws Exception {
        String message = "com.google.protobuf.Empty";
        roundTrip(ProtobufCodecs.class, message, new byte[] {8, 1}, message);
    }

    @Test
    void jackson2() throws Exception {
        roundTrip(
                Jackson2Codecs.class,
                "java.lang.Long",
                new byte[] {'7'},
                ANNOTATIONS,
                "com.fasterxml.jackson.core.JsonParser",
                "com.fasterxml.jackson.databind.ObjectMapper");
    }

    @Test
    void jackson3() throws Exception {
        roundTrip(
                JacksonCodecs.class,
                "java.lang.Long",
                new byte[] {'7'},
                ANNOTATIONS,
                "tools.jackson.core.JsonParser",
                "tools.jackson.databind.ObjectMapper");
    }

    private static void roundTrip(Class<?> factory, String type, byte[] bytes, String... libraryClasses)
            throws Exception {
        List<URL> path = new ArrayList<>(List.of(location(factory), location(Codec.class), location(Logger.class)));
        for (String name : libraryClasses) {
            path.add(location(Class.forName(name)));
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (var loader = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            // Jackson finds its modules through this loader.
            thread.setContextClassLoader(loader);
            Object codec = loader.loadClass(factory.getName())
                    .getMethod("of", Class.class)
                    .invoke(null, loader.loadClass(type));
            Class<?> api = loader.loadClass(Codec.class.getName());

            Object value = api.getMethod("read", byte[].class).invoke(codec, (Object) bytes);

            assertThat(api.getMethod("write", Object.class).invoke(codec, value))
                    .isEqualTo(bytes);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}
