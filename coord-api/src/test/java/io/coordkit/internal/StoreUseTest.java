package io.coordkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreUseTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://db:5432/shop?user=app@azure&password=s3cret | jdbc:postgresql://db:5432/shop
            jdbc:mysql://app:s3?cret@db/shop?useSSL=true                  | ***
            jdbc:h2:/data/shop;PASSWORD=s3cret                            | jdbc:h2:/data/shop
            redis://:s3@cret@a:1/2                                        | redis://a:1/2
            app:s3cret@cache                                              | ***
            """)
    void address_namesTheServer_andNoSecret(String address, String shown) {
        assertThat(new StoreUse("locks", address, "")).hasToString("locks: " + shown);
    }
}
