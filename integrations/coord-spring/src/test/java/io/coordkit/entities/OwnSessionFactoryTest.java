package io.coordkit.entities;

import static org.assertj.core.api.Assertions.assertThat;

import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.MybatisSqlSessionFactoryBuilder;
import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.toolkit.GlobalConfigUtils;
import com.baomidou.mybatisplus.core.toolkit.IdWorker;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.MyBatisPlusIds;
import java.util.List;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

@Isolated("MyBatis-Plus keeps the generator in a static field")
@Tag("extended")
class OwnSessionFactoryTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordkitAutoConfiguration.class))
            .withBean("reports", SqlSessionFactory.class, () -> factory(null));

    private static SqlSessionFactory factory(@Nullable IdentifierGenerator ids) {
        MybatisConfiguration configuration = new MybatisConfiguration();
        GlobalConfigUtils.setGlobalConfig(
                configuration,
                GlobalConfigUtils.defaults().setIdentifierGenerator(ids).setBanner(false));
        return new MybatisSqlSessionFactoryBuilder().build(configuration);
    }

    private static IdentifierGenerator generatorOf(ApplicationContext context, String factory) {
        return GlobalConfigUtils.getGlobalConfig(
                        context.getBean(factory, SqlSessionFactory.class).getConfiguration())
                .getIdentifierGenerator();
    }

    @Test
    void aFactoryWithTheDefaultGenerator_usesTheBean() {
        try (IdGenerator events = SnowflakeIds.fixedWorker("own-factory", 1)) {
            IdentifierGenerator custom = entity -> 7;
            application
                    .withBean("entityIds", IdentifierGenerator.class, () -> MyBatisPlusIds.using(events))
                    .withBean("orders", SqlSessionFactory.class, () -> factory(custom))
                    .withBean("audit", SqlSessionFactory.class, () -> factory(null))
                    .withBean(
                            "plain",
                            SqlSessionFactory.class,
                            () -> new SqlSessionFactoryBuilder().build(new Configuration()))
                    .run(context -> {
                        assertThat(List.of(
                                        events.next(),
                                        generatorOf(context, "reports")
                                                .nextId(this)
                                                .longValue(),
                                        IdWorker.getId(),
                                        events.next()))
                                .isSorted();
                        assertThat(generatorOf(context, "orders")).isSameAs(custom);
                    });
        }
    }

    @Test
    void aFactoryThatCouldUseSeveralBeans_stopsTheStart() {
        try (IdGenerator events = SnowflakeIds.fixedWorker("own-factory", 1)) {
            application
                    .withBean("one", IdentifierGenerator.class, () -> MyBatisPlusIds.using(events))
                    .withBean("other", IdentifierGenerator.class, () -> MyBatisPlusIds.using(events))
                    .run(context -> assertThat(context).getFailure().hasMessageContainingAll("'reports'", "@Primary"));
        }
    }

    @Test
    void anApplicationWithoutTheBean_keepsItsGenerator() {
        application.run(
                context -> assertThat(generatorOf(context, "reports")).isInstanceOf(DefaultIdentifierGenerator.class));
    }
}
