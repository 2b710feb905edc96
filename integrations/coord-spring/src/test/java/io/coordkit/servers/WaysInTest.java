package io.coordkit.servers;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.ClassUtils;

/** Runs one contract over the three ways in, so that they cannot drift apart. */
@Tag("slow")
@Tag("one-boot")
@Tag("extended")
class WaysInTest {
    @Nested
    class OnDatabase extends WaysInContract {
        @Override
        Coordkit open(Map<String, String> settings, Map<String, Object> clients) {
            Coordkit kit = Coordkit.on(database)
                    .settings(CoordkitConfig.fromMap(settings).withClients(clients))
                    .open();
            opened.push(kit);
            return kit;
        }
    }

    @Nested
    class FromSettings extends WaysInContract {
        @Override
        Coordkit open(Map<String, String> settings, Map<String, Object> clients) {
            Map<String, Object> all = new HashMap<>(clients);
            all.put("database", database);
            Coordkit kit = Coordkit.open(CoordkitConfig.fromMap(settings).withClients(all));
            opened.push(kit);
            return kit;
        }
    }

    @Nested
    class WithStarter extends WaysInContract {
        @Override
        Coordkit open(Map<String, String> settings, Map<String, Object> clients) {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", Map.copyOf(settings)));
            context.registerBean(DataSource.class, () -> database);
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
            clients.forEach((name, client) -> {
                if (settings.containsValue("app:" + name)) {
                    context.getBeanFactory().registerSingleton(name, client);
                }
            });
            for (String part : List.of("Coordkit", "Participant", "Outbox", "Saga")) {
                context.register(ClassUtils.resolveClassName("io.coordkit.spring." + part + "AutoConfiguration", null));
            }
            context.refresh();
            opened.push(context);
            return context.getBean(Coordkit.class);
        }
    }
}
