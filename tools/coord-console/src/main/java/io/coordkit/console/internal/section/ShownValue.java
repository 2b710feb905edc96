package io.coordkit.console.internal.section;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Payload;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Optional;

/**
 * A request, input, result or message, in the form in which a person can read it. It may be personal, so it belongs in
 * no list and no log. Nothing in it is hidden or rounded, because an operator copies from it.
 *
 * @param text indented if it is JSON; empty for {@link Form#BYTES}
 */
public record ShownValue(Form form, String text) {
    private static final JsonFactory JSON = new JsonFactory();

    /** Deeper JSON is shown as it is stored, because indenting would multiply its size. */
    private static final int DEEPEST = 12;

    public enum Form {
        JSON,
        TEXT,
        BYTES
    }

    public static ShownValue of(Payload stored) {
        return readable(stored)
                .map(text -> indented(text)
                        .map(json -> new ShownValue(Form.JSON, json))
                        .orElse(new ShownValue(Form.TEXT, text)))
                .orElse(new ShownValue(Form.BYTES, ""));
    }

    /** Protobuf is often valid UTF-8, but it has control characters. */
    private static Optional<String> readable(Payload stored) {
        try {
            return Optional.of(Codec.text().read(stored.toByteArray()))
                    .filter(text -> text.chars().allMatch(c -> c >= ' ' || c == '\t' || c == '\n' || c == '\r'));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<String> indented(String text) {
        StringWriter indented = new StringWriter();
        DefaultIndenter lines = new DefaultIndenter("  ", "\n");
        try (JsonParser in = JSON.createParser(text);
                JsonGenerator out = JSON.createGenerator(indented)) {
            out.setPrettyPrinter(
                    new DefaultPrettyPrinter().withObjectIndenter(lines).withArrayIndenter(lines));
            int depth = 0;
            do {
                JsonToken token = in.nextToken();
                if (token == null || depth > DEEPEST || (depth == 0 && !token.isStructStart())) {
                    return Optional.empty();
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (token.isNumeric()) {
                    out.writeNumber(in.getText()); // keeps every digit
                } else {
                    out.copyCurrentEvent(in);
                }
            } while (depth > 0);
            out.flush();
            return in.nextToken() == null ? Optional.of(indented.toString()) : Optional.empty();
        } catch (IOException noJson) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return "ShownValue[" + form + "]";
    }
}
