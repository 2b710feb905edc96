package io.coordkit.internal.classpath;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Proves that jars do not link: one of them needs a class from a package of another one, which lacks that class. A
 * package that is in none of the jars proves nothing, because it may belong to an optional module.
 */
public final class BrokenLinks {
    private static final String CLASS = ".class";

    private final Set<String> classes = new HashSet<>();
    private final Map<String, String> jarOfPackage = new HashMap<>();
    private final Map<String, String> jarThatNeeds = new TreeMap<>();

    private BrokenLinks() {}

    /**
     * Returns one sentence for each pair of jars that does not link. Reads all their classes.
     *
     * @param locations a {@code jar:} URL in each jar
     */
    public static List<String> among(Collection<URL> locations) throws IOException {
        BrokenLinks links = new BrokenLinks();
        for (URL location : locations) {
            links.read((JarURLConnection) location.openConnection());
        }
        return links.describe();
    }

    private void read(JarURLConnection connection) throws IOException {
        String file = VersionConflict.fileName(connection.getJarFileURL());
        connection.setUseCaches(false); // a cached file is shared, and must not be closed
        try (JarFile jar = connection.getJarFile()) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(CLASS)) {
                    String name = entry.getName().substring(0, entry.getName().length() - CLASS.length());
                    classes.add(name);
                    jarOfPackage.putIfAbsent(packageOf(name), file);
                    try (InputStream content = jar.getInputStream(entry)) {
                        ClassReferences.in(content).forEach(needed -> jarThatNeeds.putIfAbsent(needed, file));
                    }
                }
            }
        }
    }

    private List<String> describe() {
        Map<String, String> firstOfPair = new TreeMap<>();
        jarThatNeeds.forEach((needed, user) -> {
            String owner = jarOfPackage.get(packageOf(needed));
            if (owner != null && !classes.contains(needed)) {
                firstOfPair.putIfAbsent(
                        user + " " + owner,
                        user + " needs the class " + needed.replace('/', '.') + ", which " + owner + " lacks.");
            }
        });
        return List.copyOf(firstOfPair.values());
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }
}
