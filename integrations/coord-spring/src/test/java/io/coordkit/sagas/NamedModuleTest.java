package io.coordkit.sagas;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.framework.ApplicationFramework;
import java.io.InputStream;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** On the module path, a class finds only the resources of its own module. */
class NamedModuleTest {

    @Test
    void springsTransactionsAreStillFound(@TempDir Path folder) throws Exception {
        ClassLoader parent = getClass().getClassLoader();
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(folder.resolve("named.jar")))) {
            for (String type :
                    List.of("SpringFramework", "SpringTransaction", "SpringTransaction$First", "TransactionMark")) {
                String file = "io/coordkit/spring/internal/transaction/" + type + ".class";
                jar.putNextEntry(new ZipEntry(file));
                try (InputStream bytes = Objects.requireNonNull(parent.getResourceAsStream(file))) {
                    bytes.transferTo(jar);
                }
            }
        }
        Configuration modules =
                ModuleLayer.boot().configuration().resolve(ModuleFinder.of(folder), ModuleFinder.of(), Set.of("named"));
        ApplicationFramework spring = ModuleLayer.boot()
                .defineModulesWithOneLoader(modules, parent)
                .findLoader("named")
                .loadClass("io.coordkit.spring.internal.transaction.SpringFramework")
                .asSubclass(ApplicationFramework.class)
                .getConstructor()
                .newInstance();

        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.setActualTransactionActive(true);
        try {
            spring.transaction().orElseThrow().afterCommit(() -> {});
            assertThat(TransactionSynchronizationManager.getSynchronizations()).hasSize(1);
        } finally {
            TransactionSynchronizationManager.clear();
        }
    }
}
