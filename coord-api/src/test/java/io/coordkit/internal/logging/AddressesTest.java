package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.sql.WrappedUrls;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://a:1,[::1]:2/shop?user=app@azure&password=a@b/c&ssl | jdbc:postgresql://a:1,[::1]:2/shop
            jdbc:postgresql:shop?user=app@azure                                  | jdbc:postgresql:shop
            jdbc:postgresql:///shop?cloudSqlInstance=a:b:c&user=app@iam          | jdbc:postgresql:///shop
            jdbc:mysql://db:3306?user=app@azure                                  | jdbc:mysql://db:3306
            jdbc:mysql://db/shop?sessionVariables=@a=1,sql_mode='ANSI'&&a=%2B    | jdbc:mysql://db/shop
            jdbc:mysql:loadbalance://app:a%40b;c@one,two/shop                    | jdbc:mysql:loadbalance://one,two/shop
            jdbc:mysql://[one:1,two:2]/shop                                      | jdbc:mysql://[one:1,two:2]/shop
            jdbc:mariadb://db/shop?password=100%                                 | jdbc:mariadb://db/shop
            jdbc:tc:mysql:8.4:///shop                                            | jdbc:tc:mysql:8.4:///shop
            jdbc:p6spy:h2:file:/jobs/a@2/shop;PASSWORD=a//b@c                    | jdbc:p6spy:h2:file:/jobs/a@2/shop
            jdbc:h2:tcp://db:9092/mem:shop;USER=a@b                              | jdbc:h2:tcp://db:9092/mem:shop
            file:///jobs/a@2/log                                                 | file:///jobs/a@2/log
            etcd://app:a/b+c@one:1,two:2                                         | etcd://one:1,two:2
            zk://@one:1/a@b                                                      | zk://***@b
            kafka://one:1/orders?config=/jobs/a@2/producer                       | kafka://one:1/orders
            grpc:dns:///stock:443?balance=true                                   | grpc:dns:///stock:443
            """)
    void unusualAddress_isAccepted(String address, String place) {
        if (address.startsWith("jdbc:")) {
            WrappedUrls.requireWellFormed(address);
        } else {
            Addresses.check("URI", address);
        }
        assertThat(Addresses.place(address)).isEqualTo(place);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:mysql://app:hush/shop",
                "jdbc:mysql://app:1,hush@db/shop",
                "jdbc:mysql://db/shop&password=hush",
                "jdbc:mysql://db/shop?password=a%hush",
                "jdbc:mysql://db/shop?password=a&hush!",
                "jdbc:mysql://(host=db,password=a,hush)/shop",
                "jdbc:mysql://(host=db,password=a@hush)/shop",
                "jdbc:mysql://(host=db,password=a?b]hush)/shop",
                "jdbc:mysql://(host=db,password=a#hush)/shop",
                "jdbc:mysql://address=(host=db)(password=a@hush)/shop",
                "jdbc:mariadb://app:hush@db/shop",
                "jdbc:postgresql://db?password=hush",
                "jdbc:postgresql://db/a/b?password=hush",
                "jdbc:oracle:thin:app/hush@//db:1521/shop"
            })
    void urlThatItsDriverWouldQuote_isRejected(String url) {
        assertThatThrownBy(() -> WrappedUrls.requireWellFormed(url))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("percent-encode")
                .hasMessageNotContaining("hush");
    }
}
