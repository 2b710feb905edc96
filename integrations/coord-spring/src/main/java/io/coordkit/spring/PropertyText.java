package io.coordkit.spring;

import io.coordkit.internal.logging.SecretMasking;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.springframework.util.ReflectionUtils;

/** Shows a record of {@link CoordkitProperties} without its passwords and secrets, also those inside URIs. */
final class PropertyText {
    private PropertyText() {}

    static String of(Record properties) {
        StringJoiner text = new StringJoiner(", ", properties.getClass().getSimpleName() + "[", "]");
        for (RecordComponent component : properties.getClass().getRecordComponents()) {
            Object value = ReflectionUtils.invokeMethod(component.getAccessor(), properties);
            if (value != null) {
                boolean isSecret = component.getName().matches("(?i).*(password|secret)");
                text.add(component.getName() + "=" + (isSecret ? "***" : shown(value)));
            }
        }
        return text.toString();
    }

    private static String shown(Object value) {
        if (value instanceof Map<?, ?> named) {
            Map<String, String> all = new TreeMap<>();
            named.forEach((name, each) -> all.put(String.valueOf(name), shown(each)));
            return all.toString();
        }
        return value instanceof String text ? SecretMasking.hide(text) : value.toString();
    }
}
