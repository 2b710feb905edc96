package io.coordkit.testkit.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes the program of a server.
 *
 * @param name the name of the server, for messages
 * @param origin where the program was found
 * @param version the version that the program reports; empty if only the running server can report it
 */
record ServerProgram(String name, String origin, String version) {
    private static final Pattern VERSION = Pattern.compile("\\d+(?:\\.\\d+)+");
    private static final Map<List<String>, String> ANSWERS = new ConcurrentHashMap<>();

    /**
     * Describes a program. Runs a command to find out its version.
     *
     * @param question the command, which prints the version
     */
    static ServerProgram asking(String name, String origin, List<String> question) {
        return new ServerProgram(name, origin, version(answer(question)));
    }

    /** Whether a program belongs to this product. Several products can have a program of the same name. */
    static boolean belongsTo(String product, Path program) {
        return answer(List.of(program.toString(), "--version")).contains(product);
    }

    /** The first version number in a server's answer. */
    static String version(String answer) {
        Matcher version = VERSION.matcher(answer);
        if (!version.find()) {
            throw new IllegalStateException("There is no version number in the answer: " + answer);
        }
        return version.group();
    }

    /** Runs each command only once, because tests start hundreds of servers. */
    private static String answer(List<String> command) {
        return ANSWERS.computeIfAbsent(List.copyOf(command), ServerProgram::output);
    }

    private static String output(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
