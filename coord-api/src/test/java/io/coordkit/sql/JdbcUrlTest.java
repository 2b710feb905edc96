package io.coordkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.internal.logging.Addresses;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JdbcUrlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    jdbc:mysql://db:3306/shop | jdbc:mysql://db:3306/shop
                    jdbc:mysql://db:3306/shop?user=u&password=secret | jdbc:mysql://db:3306/shop
                    jdbc:h2:file:/data/shop;PASSWORD=secret | jdbc:h2:file:/data/shop
                    jdbc:mysql://u:secret@db/shop | jdbc:mysql://db/shop
                    jdbc:mysql://u:secret@one,u:secret@two/shop | jdbc:mysql://two/shop
                    jdbc:mysql://address=(host=db)(user=u)(password=secret)/shop | jdbc:mysql://address=
                    jdbc:mysql://(host=db,user=u,password=secret)/shop | jdbc:mysql://
                    """)
    void place_containsNoSecretOfTheUrl(String url, String place) {
        assertThat(JdbcUrl.place(url)).isEqualTo(place);
    }

    @Test
    void passwordThatLooksLikeTwoAccounts_isRejected_ifTheDriverWouldQuoteItAsAHost() {
        String twoAccounts = "jdbc:mysql://u:secret@one:3306,u:secret@two/shop";
        String oneAccount = "jdbc:mysql://u:se@c:1&ret,mo:re@db/shop";

        Addresses.checkJdbc(twoAccounts, twoAccounts);
        assertThatThrownBy(() -> Addresses.checkJdbc(oneAccount, oneAccount)).hasMessageContaining("percent-encode");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    jdbc:mysql://db/shop | jdbc:mysql://db/shop?connectTimeout=1500&socketTimeout=30000
                    jdbc:mysql://db/shop?socketTimeout=7 | jdbc:mysql://db/shop?socketTimeout=7&connectTimeout=1500
                    jdbc:postgresql://db/shop?ssl=true | jdbc:postgresql://db/shop?ssl=true&connectTimeout=2&socketTimeout=30
                    jdbc:h2:mem:shop | jdbc:h2:mem:shop
                    jdbc:h2:mem:mysql:a | jdbc:h2:mem:mysql:a
                    jdbc:other://mysql:3306/a | jdbc:other://mysql:3306/a
                    jdbc:otel:p6spy:postgresql:a | jdbc:otel:p6spy:postgresql:a?connectTimeout=2&socketTimeout=30
                    jdbc:aws-wrapper:postgresql:a | jdbc:aws-wrapper:postgresql:a?connectTimeout=1500&socketTimeout=30000
                    jdbc:p6spy:mariadb://db/a | jdbc:p6spy:mariadb://db/a?connectTimeout=1500&socketTimeout=30000
                    jdbc:mysql+srv://db/a | jdbc:mysql+srv://db/a?connectTimeout=1500&socketTimeout=30000
                    """)
    void bounded_addsLimitsInTheUnitOfTheDriver_unlessTheUrlHasThem(String url, String bounded) {
        assertThat(JdbcUrl.bounded(url, Duration.ofMillis(1500), Duration.ofSeconds(30)))
                .isEqualTo(bounded);
    }
}
