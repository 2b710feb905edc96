package io.coordkit.participants;

import io.coordkit.spring.Libraries;
import io.coordkit.spring.OnCancel;
import io.coordkit.spring.OnConfirm;
import io.coordkit.spring.OnTry;
import io.coordkit.spring.Participant;
import io.coordkit.txn.RefusedException;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.spi.BranchCall;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** An application with Spring Boot's JPA, a coordinator and participants. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({Warehouse.Prices.class, Warehouse.Scripted.class, Warehouse.Service.class})
class Warehouse {
    static ConfigurableApplicationContext start() {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(Warehouse.class)
                .web(WebApplicationType.NONE)
                .properties(
                        Libraries.only(Libraries.JPA),
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.home=warehouse",
                        "coordkit.participants.reservation-ttl=1h")
                .run();
        new Tables(application.getBean(DataSource.class)).create("");
        return application;
    }

    record Line(String sku, int pieces) {}

    record Price(long cents, LocalDate validUntil) {}

    @Participant(name = "prices")
    static class Prices {
        private final EffectRepository effects;
        private final Queue<Object> ended = new ConcurrentLinkedQueue<>();

        /** The coordinator needs this participant, and this participant needs the coordinator. */
        Prices(EffectRepository effects, Tcc tcc) {
            this.effects = effects;
            Objects.requireNonNull(tcc);
        }

        Queue<Object> ended() {
            return ended;
        }

        @OnTry
        Price reserve(BranchCall call, List<Line> lines) {
            effects.save(new Effect(call));
            int pieces = lines.stream().mapToInt(Line::pieces).sum();
            if (pieces > 10) {
                throw new RefusedException("sold-out", "Only 10 pieces are left");
            }
            return new Price(100L * pieces, LocalDate.of(2030, 1, 2));
        }

        @OnConfirm
        void sell(List<Line> lines, Price price) {
            ended.add(price);
        }

        @OnCancel
        void giveBack(List<Line> lines) {
            ended.add(lines);
        }
    }

    /** What a test wants a step to do. */
    interface Script {
        void run(BranchCall call) throws Exception;
    }

    /** Runs the script of each call's transaction. */
    @Participant(name = "scripted")
    @Transactional
    static class Scripted {
        private final Map<String, Script> scripts = new ConcurrentHashMap<>();

        @Transactional(propagation = Propagation.SUPPORTS)
        public void set(String gid, Script script) {
            scripts.put(gid, script);
        }

        @OnTry
        public void reserve(String request, BranchCall call) throws Exception {
            Objects.requireNonNull(scripts.get(call.gid())).run(call);
        }

        @OnConfirm
        public void sell(BranchCall call) throws Exception {
            reserve("", call);
        }

        @OnCancel
        public void giveBack() {}
    }

    static class Service {
        @Transactional
        public void joining(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNewTransaction(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void withoutTransaction(Runnable work) {
            work.run();
        }
    }
}
