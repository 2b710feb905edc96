package io.coordkit.ctl;

import io.coordkit.console.internal.section.ShownValue;
import io.coordkit.console.internal.section.ShownValue.Form;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.internal.StoredValues.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The requests, input, results or message of one item, for stdout and for files.
 *
 * @param prints false if the contents go only to the files
 */
record ItemData(List<Entry> entries, boolean prints) {
    record Entry(Value value, ShownValue shown, Optional<Path> file) {}

    /** Writes a file for each value, if there is a folder. */
    static ItemData of(List<Value> values, boolean prints, Optional<Path> folder) {
        List<Entry> entries = new ArrayList<>();
        for (Value value : values) {
            ShownValue shown = ShownValue.of(value.bytes());
            // The number keeps names apart that differ only in case, or in characters that no file name may have.
            String name = (entries.size() + 1) + "-"
                    + value.name().replaceAll("[^A-Za-z0-9]+", "-").replaceAll("-$", "")
                    + switch (shown.form()) {
                        case JSON -> ".json";
                        case TEXT -> ".txt";
                        case BYTES -> ".bin";
                    };
            entries.add(new Entry(value, shown, folder.map(there -> save(value, there, name))));
        }
        return new ItemData(entries, prints);
    }

    /** Replaces no file, and lets only its owner read the new one. */
    private static Path save(Value value, Path folder, String name) {
        Path file = folder.resolve(name);
        try {
            Files.createDirectories(folder);
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            } else {
                Files.createFile(file);
            }
            return Files.write(file, value.bytes().toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "The data could not be saved. Give --save-data a new or empty folder: " + LogText.brief(e), e);
        }
    }

    /** The contents are indented, so that no line of them looks like one of coordctl's own. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Entry entry : entries) {
            lines.add("");
            lines.add(entry.value.name() + " (" + entry.value.bytes().size() + " bytes):"
                    + entry.file.map(file -> " saved as " + file).orElse(""));
            if (prints && entry.shown.form() != Form.BYTES) {
                entry.shown.text().lines().forEach(line -> lines.add("  | " + line));
            } else if (entry.file.isEmpty()) {
                lines.add("  This is no text. To get the bytes, add --save-data FOLDER");
            }
        }
        return entries.isEmpty() ? List.of("", "No data is stored for this item") : lines;
    }

    /** Texts are exactly as they are stored. */
    List<Map<String, Object>> json() {
        return entries.stream().map(this::json).toList();
    }

    private Map<String, Object> json(Entry entry) {
        byte[] bytes = entry.value.bytes().toByteArray();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", entry.value.name());
        fields.put("size", bytes.length);
        fields.put("form", entry.shown.form().name().toLowerCase(Locale.ROOT));
        if (prints && entry.shown.form() == Form.BYTES) {
            fields.put("base64", Base64.getEncoder().encodeToString(bytes));
        } else if (prints) {
            fields.put("text", new String(bytes, StandardCharsets.UTF_8));
        }
        entry.file.ifPresent(file -> fields.put("file", file));
        return fields;
    }
}
