package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import io.coordkit.internal.sql.Dialect;
import io.coordkit.sql.DatabaseKind;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.Set;
import java.util.Timer;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.sql.CommonDataSource;
import org.junit.jupiter.api.Test;

/** Connections, threads and the knowledge of databases each have one place in the library's modules. */
class ArchitectureTest {
    private static final JavaClasses LIBRARY = MainCode.LIBRARY;

    /** The outermost classes that make such an access, without {@code io.coordkit}. */
    private static Set<String> classesWith(Predicate<JavaAccess<?>> kind) {
        return LIBRARY.stream()
                .filter(type -> type.getAccessesFromSelf().stream().anyMatch(kind))
                .map(type ->
                        type.getName().replaceFirst("^io\\.coordkit\\.", "").replaceFirst("\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean calls(JavaAccess<?> access, Class<?> type, String names) {
        return access.getName().matches(names) && access.getTargetOwner().isAssignableTo(type);
    }

    private static boolean hasParameter(JavaAccess<?> access, Class<?> type) {
        return access.getTarget().getFullName().contains(type.getName());
    }

    @Test
    void allLibraryModules_areChecked() {
        assertThat(LIBRARY.stream().map(JavaClass::getPackageName).distinct())
                .contains(
                        "io.coordkit.lock.sql",
                        "io.coordkit.lock.redlock",
                        "io.coordkit.id.sql",
                        "io.coordkit.txn.outbox",
                        "io.coordkit.txn.saga",
                        "io.coordkit.txn.tcc",
                        "io.coordkit.txn.twophase",
                        "io.coordkit.jta",
                        "io.coordkit.spring");
    }

    @Test
    void onlyTheSqlClient_opensPoolsAndBorrowsConnections() {
        Set<String> borrowers = classesWith(access -> calls(access, CommonDataSource.class, "get\\w*Connection")
                || calls(access, DriverManager.class, "getConnection|setLoginTimeout")
                || calls(access, Driver.class, "connect")
                || calls(access, Connection.class, "setNetworkTimeout")
                || access.getTarget().getFullName().matches("(com.zaxxer|org.apache.commons.pool2).*<init>.*")
                || access.getTarget().getFullName().matches(".*Jdbi.(create|open)\\((javax.sql|java.lang.String).*"));

        assertThat(borrowers).isNotEmpty().allMatch(name -> name.startsWith("jdbc.internal."));
    }

    @Test
    void onlyOneFactory_createsThreads() {
        Set<String> creators = classesWith(access -> calls(access, Thread.class, "<init>")
                || calls(access, Timer.class, "<init>")
                || (calls(access, Executors.class, "new.*|defaultThreadFactory")
                        && !hasParameter(access, ThreadFactory.class))
                || (calls(access, ThreadPoolExecutor.class, "<init>") && !hasParameter(access, ThreadFactory.class)));

        assertThat(creators).containsExactly("internal.concurrent.Threads");
    }

    @Test
    void kindsOfDatabases_areNamedOnlyByDialects_andWhereAProtocolIsChosen() {
        Set<String> knowing = classesWith(access -> calls(access, DatabaseMetaData.class, "getDatabaseProductName")
                || (access instanceof JavaFieldAccess && calls(access, DatabaseKind.class, ".*")));

        assertThat(knowing)
                .filteredOn(name -> !name.matches("internal\\.sql\\.\\w*Dialect|sql\\.DatabaseKind"))
                // Each of these names its own kind.
                .filteredOn(name -> !name.matches("txn\\.twophase\\.internal\\.database\\.\\w+Xa"))
                .containsExactly(
                        "jdbc.internal.notify.Hints",
                        "lock.sql.LockRows",
                        "txn.outbox.OutboxSql",
                        "txn.saga.SagaQueues",
                        "txn.twophase.internal.database.XaDialect");
    }

    @Test
    void dialect_hasNoDefaultMethods() {
        assertThat(Dialect.class.getMethods()).noneMatch(Method::isDefault);
    }
}
