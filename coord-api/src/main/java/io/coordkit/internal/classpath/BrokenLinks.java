package io.coordkit.internal.classpath;

import io.coordkit.internal.classpath.ClassFile.Member;
import io.coordkit.internal.classpath.ClassFile.MemberUse;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Proves that jars do not link: one of them needs a class, a method or a field that another one lacks. A package that
 * is in none of the jars proves nothing, because it may belong to an optional module.
 */
public final class BrokenLinks {
    private static final String CLASS = ".class";
    private static final String CONSTRUCTOR = "<init>";

    private record Packaged(String jar, ClassFile file) {}

    private final Map<String, Packaged> classes = new TreeMap<>();
    private final Map<String, String> jarOfPackage = new HashMap<>();
    private final Map<String, Optional<ClassFile>> jdkClasses = new HashMap<>();
    private final Map<String, String> firstOfPair = new TreeMap<>();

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
        for (Packaged user : links.classes.values()) {
            links.checkClasses(user);
            links.checkMembers(user);
        }
        return List.copyOf(links.firstOfPair.values());
    }

    private void read(JarURLConnection connection) throws IOException {
        String file = VersionConflict.fileName(connection.getJarFileURL());
        connection.setUseCaches(false); // a cached file is shared, and must not be closed
        try (JarFile jar = connection.getJarFile()) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(CLASS)) {
                    String name = entry.getName().substring(0, entry.getName().length() - CLASS.length());
                    jarOfPackage.putIfAbsent(packageOf(name), file);
                    try (InputStream content = jar.getInputStream(entry)) {
                        classes.putIfAbsent(name, new Packaged(file, ClassFile.read(content)));
                    }
                }
            }
        }
    }

    private void checkClasses(Packaged user) {
        for (String needed : user.file().usedClasses()) {
            String owner = jarOfPackage.get(packageOf(needed));
            if (owner != null && !classes.containsKey(needed)) {
                report(user.jar(), "the class " + needed, owner);
            }
        }
    }

    private void checkMembers(Packaged user) throws IOException {
        for (MemberUse needed : user.file().usedMembers()) {
            Packaged owner = classes.get(needed.owner());
            if (owner != null && lacks(owner.file(), needed.member())) {
                report(user.jar(), describe(needed), owner.jar());
            }
        }
    }

    /** A supertype from another library may have the member, so the answer is then false. */
    private boolean lacks(ClassFile type, Member member) throws IOException {
        if (type.members().contains(member)) {
            return false;
        }
        if (member.name().equals(CONSTRUCTOR)) {
            return true;
        }
        for (String name : type.supertypes()) {
            Optional<ClassFile> supertype = find(name);
            if (supertype.isEmpty() || !lacks(supertype.get(), member)) {
                return false;
            }
        }
        return true;
    }

    private Optional<ClassFile> find(String name) throws IOException {
        Packaged packaged = classes.get(name);
        if (packaged != null) {
            return Optional.of(packaged.file());
        }
        Optional<ClassFile> found = jdkClasses.get(name);
        if (found == null) {
            try (InputStream content = ClassLoader.getPlatformClassLoader().getResourceAsStream(name + CLASS)) {
                found = content == null ? Optional.empty() : Optional.of(ClassFile.read(content));
            }
            jdkClasses.put(name, found);
        }
        return found;
    }

    private static String describe(MemberUse use) {
        Member member = use.member();
        if (member.name().equals(CONSTRUCTOR)) {
            return "a constructor of " + use.owner();
        }
        return (member.descriptor().startsWith("(") ? "the method " : "the field ") + use.owner() + "." + member.name();
    }

    private void report(String user, String needed, String owner) {
        firstOfPair.putIfAbsent(
                user + " " + owner, user + " needs " + needed.replace('/', '.') + ", which " + owner + " lacks.");
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }
}
