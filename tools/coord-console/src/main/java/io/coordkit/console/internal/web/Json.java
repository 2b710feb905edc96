package io.coordkit.console.internal.web;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between JSON and maps, lists and texts. It uses only old parts of Jackson's streaming API, so the application
 * may choose any version of Jackson 2.
 */
final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int DEEPEST = 3;

    private Json() {}

    /** Numbers become strings, because JavaScript rounds numbers with more than 53 bits. */
    static byte[] write(Map<String, ?> value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            write(value, json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(Object value, JsonGenerator json) throws IOException {
        switch (value) {
            case Map<?, ?> map -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    json.writeFieldName(entry.getKey().toString());
                    write(entry.getValue(), json);
                }
                json.writeEndObject();
            }
            case List<?> list -> {
                json.writeStartArray();
                for (Object element : list) {
                    write(element, json);
                }
                json.writeEndArray();
            }
            case Boolean flag -> json.writeBoolean(flag);
            case null, default -> json.writeString(String.valueOf(value));
        }
    }

    /**
     * Reads one object that consists of strings, arrays and objects.
     *
     * @throws RefusedRequestException if the bytes are anything else
     */
    static Map<?, ?> read(byte[] bytes) {
        try (JsonParser json = FACTORY.createParser(bytes)) {
            json.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
            json.nextToken();
            if (read(json, 1) instanceof Map<?, ?> object && json.nextToken() == null) {
                return object;
            }
            throw malformed();
        } catch (IOException e) {
            throw malformed();
        }
    }

    private static Object read(JsonParser json, int depth) throws IOException {
        if (json.hasToken(JsonToken.VALUE_STRING)) {
            return json.getText();
        }
        if (depth <= DEEPEST && json.hasToken(JsonToken.START_ARRAY)) {
            List<Object> list = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                list.add(read(json, depth + 1));
            }
            return list;
        }
        if (depth <= DEEPEST && json.hasToken(JsonToken.START_OBJECT)) {
            Map<String, Object> map = new HashMap<>();
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                json.nextToken();
                map.put(name, read(json, depth + 1));
            }
            return map;
        }
        throw malformed();
    }

    private static RefusedRequestException malformed() {
        return new RefusedRequestException(
                400, "The body must be one JSON object whose values are strings, or lists of such objects");
    }
}
