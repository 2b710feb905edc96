package io.coordkit.console;

import io.coordkit.Coordkit;
import java.io.IOException;

/** The code of docs/production/console.md. */
final class ConsoleExample {
    private ConsoleExample() {}

    static void serve(Coordkit kit) throws IOException {
        try (CoordConsole console = CoordConsole.start(kit, 8099)) { // or startWithActions
            System.out.println("Open " + console.uri());
            // The application runs here.
        }
    }
}
