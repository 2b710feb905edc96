package io.coordkit.console.internal.web;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the files of the page from the jar. They contain no data of the application. */
final class PageFiles {
    private static final Pattern NAME = Pattern.compile("[a-z]{1,20}\\.([a-z]+)");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "css",
            "text/css; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "md",
            "text/plain; charset=utf-8",
            "svg",
            "image/svg+xml");

    private PageFiles() {}

    static ConsoleResponse get(String path) {
        Matcher name = NAME.matcher(path.isEmpty() ? "index.html" : path);
        String type = name.matches() ? TYPES.get(name.group(1)) : null;
        if (type != null) {
            try (InputStream file = PageFiles.class.getResourceAsStream("page/" + name.group())) {
                if (file != null) {
                    return new ConsoleResponse(200, type, file.readAllBytes());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        throw new RefusedRequestException(404, "The console has no such file");
    }
}
