package io.coordkit.product.structure;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.internal.assembly.PartContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** States which internal packages of other modules each module may use. All other uses are forbidden. */
class InternalPackagesTest {
    /** In a module's name, {@code *} stands for any text. Packages are written without {@code io.coordkit}. */
    private static final List<Permission> PERMISSIONS = List.of(
            // Settings, threads and messages. The test kit and the shop use only what applications can use.
            modules("*-client redis-* lock-* id-* txn-* coord-memory coord-kafka coord-spring coord-console coordctl")
                    .mayUse("config.internal internal.classpath internal.concurrent internal.logging"),

            // Health.
            modules("id-* txn-* coord-kafka coord-spring").mayUse("internal.health"),

            // Locks and IDs.
            modules("lock-* coord-memory redis-client").mayUse("lock.internal"),
            modules("lock-etcd lock-zookeeper lock-sql lock-redlock").mayUse("lock.internal.backend"),
            modules("lock-etcd lock-redis").mayUse("lock.internal.engine"), // their fences ask whether a hold is stale
            modules("id-* coord-hibernate").mayUse("id.internal"),
            modules("id-segment id-snowflake").mayUse("internal.assembly"),

            // A backend uses only the client of its own store.
            modules("lock-redis lock-redlock id-store-redis").mayUse("redis.internal redis.redisson.internal"),
            modules("redis-lettuce redis-redisson").mayUse("redis.internal"),
            modules("lock-etcd id-store-etcd").mayUse("etcd.internal"),
            modules("lock-zookeeper id-store-zookeeper").mayUse("zookeeper.internal"),
            modules("sql-client lock-sql id-store-sql txn-core txn-tcc txn-2pc txn-saga txn-outbox")
                    .mayUse("internal.assembly internal.sql jdbc.internal jdbc.internal.background"
                            + " jdbc.internal.pool jdbc.internal.source jdbc.internal.timeout"),
            modules("lock-sql txn-saga txn-outbox").mayUse("jdbc.internal.notify"),

            // Transactions, sagas and messages. The transports know no database and no coordinator.
            modules("sql-client txn-*").mayUse("internal internal.admission txn.internal"),
            modules("sql-client txn-core txn-tcc txn-2pc txn-saga txn-outbox")
                    .mayUse("internal.budget internal.framework internal.hook jdbc.internal.runner"),
            modules("txn-tcc txn-2pc")
                    .mayUse("txn.coordinator.internal txn.coordinator.internal.settings txn.core.internal"),
            modules("txn-tcc txn-2pc txn-saga").mayUse("txn.core.internal.participant"),
            modules("txn-core").mayUse("jdbc.internal.search"),
            modules("txn-core").mayUse("lock.internal.engine"), // keeps the caller's locks until a commit is visible
            modules("txn-saga txn-outbox").mayUse("jdbc.internal.claims"),
            modules("txn-2pc").mayUse("jdbc.internal.xa"),
            modules("sql-client txn-2pc coord-spring").mayUse("internal.snapshot"),
            modules("txn-saga").mayUse("saga.internal"),
            modules("txn-outbox").mayUse("outbox.internal"),
            modules("txn-grpc txn-http").mayUse("internal.server internal.tls outbox.internal"),

            // Integrations.
            modules("coord-codecs").mayUse("txn.internal"),
            modules("coord-jta").mayUse("internal.framework internal.logging internal.sql jdbc.internal.pool"),
            modules("coord-kafka").mayUse("internal.assembly outbox.internal txn.outbox.internal"),
            modules("coord-spring").mayUse("internal internal.assembly internal.framework internal.hook internal.sql"),
            modules("coord-spring")
                    .mayUse("id.internal lock.internal lock.internal.engine outbox.internal txn.internal"),
            modules("coord-spring").mayUse("jdbc.internal.runner"), // only if there are joining sources
            modules("coord-spring-boot*-starter").mayUse("spring.internal"),

            // Tools. Only coordctl connects to stores itself.
            modules("coord-console coordctl")
                    .mayUse("internal internal.assembly id.internal saga.internal txn.internal"),
            modules("coord-console coordctl").mayUse("lock.internal.engine"),
            modules("coord-console").mayUse("internal.server lock.internal outbox.internal"),
            modules("coordctl coord-spring").mayUse("console.internal console.internal.section console.internal.web"),
            modules("coordctl")
                    .mayUse("console.internal.id console.internal.lock console.internal.outbox console.internal.saga"
                            + " console.internal.txn"),
            modules("coordctl")
                    .mayUse("etcd.internal internal.sql jdbc.internal.source redis.internal zookeeper.internal"),
            modules("coordctl")
                    .mayUse("txn.core.internal.detached txn.core.internal.participant txn.twophase.internal"));

    private record Permission(Pattern modules, Set<String> packages) {
        boolean covers(String module, String target) {
            return packages.contains(target) && modules.matcher(module).matches();
        }
    }

    private record Modules(Pattern names) {
        Permission mayUse(String packages) {
            return new Permission(names, Set.of(packages.split(" ")));
        }
    }

    private static Modules modules(String names) {
        return new Modules(Pattern.compile(names.replace("*", ".*").replace(' ', '|')));
    }

    @Test
    void modules_useOnlyTheInternalPackagesThatTheyMay() {
        Set<String> forbidden = new TreeSet<>();
        MainCode.uses()
                .filter(use -> use.getTargetClass().getName().contains(".internal."))
                // Every module's provider may get the context.
                .filter(use -> !use.getTargetClass().getName().startsWith(PartContext.class.getName()))
                .forEach(use -> {
                    String module = MainCode.moduleOf(use.getOriginClass());
                    String target = MainCode.packageOf(use.getTargetClass());
                    if (PERMISSIONS.stream().noneMatch(each -> each.covers(module, target))
                            && !module.equals(MainCode.moduleOf(use.getTargetClass()))) {
                        forbidden.add(module + " may not use " + target + " " + use.getSourceCodeLocation());
                    }
                });

        assertThat(forbidden).isEmpty();
    }

    /** Otherwise a permission would outlive its reason. */
    @Test
    void eachPermission_isUsed() {
        Set<List<String>> uses = MainCode.uses()
                .filter(use -> use.getTargetClass().getName().contains(".internal."))
                .map(use -> List.of(MainCode.moduleOf(use.getOriginClass()), MainCode.packageOf(use.getTargetClass())))
                .collect(Collectors.toSet());

        assertThat(PERMISSIONS)
                .allSatisfy(permission -> assertThat(uses.stream()
                                .filter(use -> permission.covers(use.get(0), use.get(1)))
                                .map(use -> use.get(1)))
                        .as("the packages that %s use", permission.modules())
                        .containsAll(permission.packages()));
    }

    /** Java rejects such jars on the module path. */
    @Test
    void noPackage_isSplitBetweenModules() {
        Map<String, Set<String>> modulesByPackage = MainCode.CLASSES.stream()
                .collect(Collectors.groupingBy(
                        MainCode::packageOf, Collectors.mapping(MainCode::moduleOf, Collectors.toSet())));

        assertThat(modulesByPackage.entrySet())
                .filteredOn(each -> each.getValue().size() > 1)
                .isEmpty();
    }
}
