package io.coordkit.spring;

import com.baomidou.mybatisplus.core.MybatisConfiguration;
import com.baomidou.mybatisplus.core.incrementer.DefaultIdentifierGenerator;
import com.baomidou.mybatisplus.core.incrementer.IdentifierGenerator;
import com.baomidou.mybatisplus.core.toolkit.GlobalConfigUtils;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ibatis.session.SqlSessionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Warns of each {@code SqlSessionFactory} that ignores the application's {@link MyBatisPlusIds}. MyBatis-Plus passes that
 * bean only to the factory that it configures itself. Creates no lazy bean.
 */
record MyBatisPlusIdsWarning(ConfigurableListableBeanFactory beans) implements SmartInitializingSingleton {
    private static final Logger log = LoggerFactory.getLogger(MyBatisPlusIdsWarning.class);

    @Override
    public void afterSingletonsInstantiated() {
        existing(IdentifierGenerator.class).stream()
                .filter(name -> beans.getBean(name) instanceof MyBatisPlusIds)
                .findFirst()
                .ifPresent(ids -> existing(SqlSessionFactory.class).stream()
                        .filter(this::hasDefaultGenerator)
                        .forEach(factory -> warn(factory, ids)));
    }

    private List<String> existing(Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false))
                .filter(beans::containsSingleton)
                .toList();
    }

    private boolean hasDefaultGenerator(String name) {
        return beans.getBean(name) instanceof SqlSessionFactory factory
                && factory.getConfiguration() instanceof MybatisConfiguration configuration
                && GlobalConfigUtils.getGlobalConfig(configuration).getIdentifierGenerator()
                        instanceof DefaultIdentifierGenerator;
    }

    private static void warn(String factory, String ids) {
        log.warn(
                "The SqlSessionFactory '{}' ignores the MyBatisPlusIds bean '{}'. Its entities, and possibly IdWorker,"
                        + " get IDs from MyBatis-Plus's own generator. Its worker ID is not leased, so duplicate IDs"
                        + " are possible. Where you build that factory, call"
                        + " factory.setGlobalConfig(GlobalConfigUtils.defaults().setIdentifierGenerator({}))",
                factory,
                ids,
                ids);
    }
}
