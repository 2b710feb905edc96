package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.StepHook;
import io.coordkit.outbox.Destination;
import io.coordkit.outbox.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class ServedHookTest {
    private final List<String> events = new ArrayList<>();
    private final StepHook hook = (call, work) -> {
        events.add("before " + call.name() + " " + call.id());
        work.run();
        events.add("after");
    };
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
            .withBean("tenants", StepHook.class, () -> hook);

    @Test
    void servedDestination_runsInsideTheHook() {
        application
                .withPropertyValues("coordkit.http.destinations=mail")
                .withBean("mail", Destination.class, () -> message -> events.add("delivery"))
                .run(context -> {
                    var served = new ServedBeans(context, Binder.get(context.getEnvironment())).destinations();
                    Objects.requireNonNull(served.get("mail")).deliver(Message.of("m1", "mail", null, new byte[0]));
                });
        assertThat(events).containsExactly("before mail m1", "delivery", "after");
    }

    @Test
    void twoHooks_failTheStart() {
        application
                .withBean("users", StepHook.class, () -> hook)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("tenants", "users", "Combine"));
    }
}
