package io.coordkit.internal.classpath;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user's jar is compiled against one version of a library, and checked against another. */
class BrokenLinksTest {
    private static final String LIBRARY = "{ public int size; public Library() {} public void clear() {} }";
    private static final String USER = """
            package user;
            class User {
                Object use() {
                    var library = new library.Library();
                    library.clear();
                    return library.size + 1_234_567_890_123L;
                }
            }""";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { public int size; public void clear(int all) {} }                        | the method library.Library.clear
            { public int size; public int clear() { return 0; } }                     | the method library.Library.clear
            extends Exception implements Cloneable { public int size; }               | the method library.Library.clear
            { public long size; public void clear() {} }                              | the field library.Library.size
            { public int size; public Library(int size) {} public void clear() {} }   | a constructor of library.Library
            """)
    void aMissingMember_isNamedWithBothJars(String library, String missing) throws IOException {
        assertThat(linksTo(library)).containsExactly("user.jar needs " + missing + ", which new.jar lacks.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            extends Base {} class Base { public int size; public void clear() {} }
            implements Base { public int size; } interface Base { default void clear() {} }
            extends java.util.ArrayList<String> { public int size; }
            """)
    void anInheritedMember_links(String library) throws IOException {
        assertThat(linksTo(library)).isEmpty();
    }

    @Test
    void aSupertypeFromAnotherLibrary_provesNothing() throws IOException {
        jar("other", "Other", "package other; public class Other { public int size; public void clear() {} }", "other");

        assertThat(linksTo("extends other.Other {}")).isEmpty();
    }

    private List<String> linksTo(String library) throws IOException {
        String head = "package library; public class Library ";
        jar("old", "Library", head + LIBRARY, "other");
        return BrokenLinks.among(
                List.of(jar("user", "User", USER, "old"), jar("new", "Library", head + library, "other")));
    }

    private URL jar(String name, String type, String source, String compiledAgainst) throws IOException {
        Path classes = Files.createDirectory(folder.resolve(name));
        Path file = Files.writeString(folder.resolve(type + ".java"), source);
        Path jar = folder.resolve(name + ".jar");
        run("javac", "-cp", folder.resolve(compiledAgainst).toString(), "-d", classes.toString(), file.toString());
        run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
        return URI.create("jar:" + jar.toUri() + "!/").toURL();
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
