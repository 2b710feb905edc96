package io.coordkit.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.coordkit.codec.Orders.Cash;
import io.coordkit.codec.Orders.Item;
import io.coordkit.codec.Orders.Payment;
import io.coordkit.txn.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

class JacksonCodecsTest extends JsonCodecsContract {
    @Override
    Codec<Object> codec(Type type) {
        return JacksonCodecs.of(type);
    }

    @Override
    Codec<Object> other(Type type) {
        return Jackson2Codecs.of(type);
    }

    @Test
    void aGenericType_keepsTheTypesOfItsElements() throws IOException {
        Codec<List<Payment>> codec = JacksonCodecs.of(new TypeReference<List<Payment>>() {});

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

        Codec<Item> codec = JacksonCodecs.of(mapper, Item.class);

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
                .isThrownBy(() -> JacksonCodecs.of(mapper, Item.class))
                .withMessageContaining("default typing");
    }
}
