package io.coordkit.samples.limits;

import io.coordkit.samples.config.Configuration;
import io.coordkit.samples.service.Lifetime;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.redisson.api.RedissonClient;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options for the rate limit of a service. The limit can change while the service runs. */
public final class LimitOptions {
    private static final String FLAG = "--limit";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec program;

    @Option(
            names = FLAG,
            paramLabel = "LIMIT",
            converter = Checked.class,
            description = "How many calls can pass: off, or " + Limit.SHAPE + ". The algorithms are token-bucket,"
                    + " leaky-bucket, fixed-window and sliding-window, and the periods ms, s, min, h and d. For example"
                    + " token-bucket:100/s,burst=20.")
    private String limit = LimitSwitch.OFF;

    @Option(
            names = "--limit-redis",
            paramLabel = "URL",
            description = "Share the limit with all services that use this Redis (default: each process has the whole"
                    + " limit). Without an answer, each process has the whole limit again. Set a password in "
                    + LimitRedis.PASSWORD + ".")
    private @Nullable String redis;

    /** Rejects a malformed limit before the service opens anything. */
    static final class Checked implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            try {
                LimitSwitch.parse(value);
                return value;
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /**
     * Applies the limit to a gRPC service.
     *
     * @param name services with the same name share their limit in Redis
     * @param unlimited methods whose calls always pass
     * @throws io.coordkit.samples.service.StartupException if the address of Redis is malformed
     */
    public BindableService on(
            String name, BindableService service, Lifetime lifetime, Set<MethodDescriptor<?, ?>> unlimited) {
        LimitSwitch limiter = new LimitSwitch(limiters(name, lifetime));
        limiter.change(limit);
        if (program != null) {
            Configuration.find(program)
                    .ifPresent(configuration ->
                            configuration.follow(FLAG, changed -> limiter.change(changed.orElse(LimitSwitch.OFF))));
        }
        LimitInterceptor interceptor = new LimitInterceptor(limiter, unlimited, LimitInterceptor::address);
        return () -> ServerInterceptors.intercept(service, interceptor);
    }

    private Function<Limit, RateLimiter> limiters(String name, Lifetime lifetime) {
        if (redis == null) {
            return changed -> new LocalLimiter(changed, System::nanoTime);
        }
        RedissonClient client = LimitRedis.open(redis, Optional.ofNullable(System.getenv(LimitRedis.PASSWORD)));
        lifetime.owns(client::shutdown);
        return changed -> new FallbackLimiter(
                new SharedLimiter(client, name, changed),
                new LocalLimiter(changed, System::nanoTime),
                System::nanoTime);
    }
}
