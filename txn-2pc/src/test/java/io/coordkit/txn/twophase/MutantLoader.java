package io.coordkit.txn.twophase;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.UnaryOperator;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.pool.TypePool;

/**
 * Loads classes about transactions again, some of them with a mistake. Packages that do not use a changed class are
 * shared with the other loaders, because the JVM needs a long time for each class that it loads.
 */
final class MutantLoader extends ClassLoader {
    static final String RUNNER = "io.coordkit.jdbc.internal.runner.";

    /** The packages, each with those that are below it. A package only uses itself and packages before it. */
    private static final List<String> LAYERS = List.of(
            "io.coordkit.txn.",
            RUNNER,
            "io.coordkit.txn.core.",
            "io.coordkit.txn.coordinator.",
            "io.coordkit.txn.twophase.");

    private final List<Change> changes;
    private final int lowest;

    /** The mistake in a class. */
    record Change(String type, UnaryOperator<DynamicType.Builder<?>> make) {}

    MutantLoader(List<Change> changes) {
        super(MutantLoader.class.getClassLoader());
        this.changes = List.copyOf(changes);
        this.lowest =
                changes.stream().mapToInt(change -> layer(change.type())).min().orElse(LAYERS.size() - 1);
    }

    private static int layer(String type) {
        int layer = LAYERS.size() - 1;
        while (layer >= 0 && !type.startsWith(LAYERS.get(layer))) {
            layer--;
        }
        return layer;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (layer(name) < lowest) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        List<Change> here =
                changes.stream().filter(change -> change.type().equals(name)).toList();
        byte[] bytes = here.isEmpty() ? bytes(name) : mutant(name, here);
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte[] bytes(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] mutant(String name, List<Change> here) {
        ClassFileLocator files = ClassFileLocator.ForClassLoader.of(getParent());
        TypeDescription type = TypePool.Default.of(files).describe(name).resolve();
        DynamicType.Builder<?> builder = new ByteBuddy().redefine(type, files);
        for (Change each : here) {
            builder = each.make().apply(builder);
        }
        return builder.make().getBytes();
    }
}
