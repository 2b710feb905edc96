package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import io.coordkit.codec.Orders.Cash;
import io.coordkit.codec.Orders.Item;
import io.coordkit.codec.Orders.Payment;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import org.junit.jupiter.api.Test;

class Jackson2CodecsTest extends JsonCodecsContract {
    @Override
    Codec<Object> codec(Type type) {
        return Jackson2Codecs.of(type);
    }

    @Override
    Codec<Object> other(Type type) {
        return JacksonCodecs.of(type);
    }

    @Test
    void aGenericType_keepsTheTypesOfItsElements() throws IOException {
        Codec<List<Payment>> codec = Jackson2Codecs.of(new TypeReference<List<Payment>>() {});

        assertThat(codec.read(codec.write(List.of(new Cash())))).containsExactly(new Cash());
    }

    @Test
    void theApplicationsMapper_isUsedAndStaysUnchanged() throws IOException {
        ObjectMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
                .enable(SerializationFeature.INDENT_OUTPUT)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();

        Codec<Item> codec = Jackson2Codecs.of(mapper, Item.class);

        assertThat(json(codec, new Item("a", 1))).isEqualTo("{\"Count\":1,\"Sku\":\"a\"}");
        assertThat(codec.read(bytes("{\"Sku\":\"a\",\"Added\":true}"))).isEqualTo(new Item("a", 0));
        assertThat(mapper.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES))
                .isTrue();
        assertThat(mapper.readValue("\"java.lang.String\"", Class.class)).isEqualTo(String.class);
    }

    @Test
    void aMapperWithDefaultTyping_isRefused() {
        ObjectMapper mapper = JsonMapper.builder()
                .activateDefaultTyping(BasicPolymorphicTypeValidator.builder()
                        .allowIfSubType("io.")
                        .build())
                .build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Jackson2Codecs.of(mapper, Item.class))
                .withMessageContaining("default typing");
    }
}
