package outside;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.lock.redis.RedisLocks;
import io.coordkit.redis.RedisAccess;
import io.coordkit.redis.lettuce.LettuceRedis;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Takes a lock through the Lettuce client that Spring Boot has configured, and uses that client for data too. */
@SpringBootApplication
public class Main {

    public static void main(String[] args) throws InterruptedException {
        try (ConfigurableApplicationContext application =
                        SpringApplication.run(Main.class, "--spring.data.redis.url=" + args[0]);
                Hold hold = application.getBean(LockClient.class).mutex("outside").acquire(Duration.ofSeconds(10))) {
            application.getBean(StringRedisTemplate.class).opsForValue().set("outside", "written");
            System.out.println("held with token " + hold.token());
        }
    }

    @Bean
    RedisAccess redisAccess(LettuceConnectionFactory factory) {
        return LettuceRedis.of(factory.getRequiredNativeClient());
    }

    @Bean
    LockClient locks(RedisAccess redis) {
        return RedisLocks.on(redis);
    }
}
