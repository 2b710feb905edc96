package io.coordkit.entities;

import static org.assertj.core.api.Assertions.assertThat;

import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.MybatisSqlSessionFactoryBuilder;
import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.toolkit.GlobalConfigUtils;
import io.coordkit.id.IdGenerator;
import io.coordkit.id.snowflake.SnowflakeIds;
import io.coordkit.spring.CoordkitAutoConfiguration;
import io.coordkit.spring.MyBatisPlusIds;
import io.coordkit.spring.Warnings;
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

    private static List<String> warningsOf(ApplicationContextRunner application) {
        try (Warnings warnings = new Warnings("io.coordkit.spring.MyBatisPlusIdsWarning")) {
            application.run(context -> assertThat(context).hasNotFailed());
            return warnings.texts();
        }
    }

    @Test
    void onlyAFactoryThatIgnoresTheBean_getsAWarning() {
        try (IdGenerator events = SnowflakeIds.fixedWorker("event", 1)) {
            MyBatisPlusIds ids = MyBatisPlusIds.using(events);

            List<String> warnings = warningsOf(application
                    .withBean("entityIds", IdentifierGenerator.class, () -> ids)
                    .withBean("orders", SqlSessionFactory.class, () -> factory(ids))
                    .withBean(
                            "plain",
                            SqlSessionFactory.class,
                            () -> new SqlSessionFactoryBuilder().build(new Configuration())));

            assertThat(warnings).singleElement().asString().contains("'reports'", "setIdentifierGenerator(entityIds)");
        }
    }

    @Test
    void anApplicationWithoutTheBean_getsNoWarning() {
        assertThat(warningsOf(application)).isEmpty();
    }
}
