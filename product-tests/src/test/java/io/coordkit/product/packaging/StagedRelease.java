package io.coordkit.product.packaging;

import static io.coordkit.product.packaging.OutsideBuilds.ROOT;
import static io.coordkit.product.packaging.OutsideBuilds.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The last commit, staged by {@code scripts/release} and signed with a new key. */
record StagedRelease(Path folder) {
    static final String VERSION = "99.0.0";

    static StagedRelease in(Path folder) throws IOException, InterruptedException {
        StagedRelease release = new StagedRelease(folder);
        String key = release.newKey();
        OutsideBuilds.prepareLocalRepository();
        run(
                folder,
                Map.of(
                        "VERSION", VERSION,
                        "PROJECT_URL", "https://example.org/coordkit",
                        "SCM_URL", "https://example.org/coordkit.git",
                        "DEVELOPER_NAME", "R & D",
                        "DEVELOPER_EMAIL", "release@example.org",
                        "MAVEN_GPG_KEY", key,
                        "MAVEN_GPG_PASSPHRASE", "test"),
                List.of(ROOT.resolve("scripts/release").toString(), folder.toString(), OutsideBuilds.LOCAL_REPOSITORY));
        OutsideBuilds.prepareLocalRepository();
        return release;
    }

    Path repository() {
        return folder.resolve("repository");
    }

    /** Fails unless the file has a signature by the key. */
    void verify(Path file) throws IOException, InterruptedException {
        gpg("--no-autostart", "--verify", file + ".asc", file.toString());
    }

    private String newKey() throws IOException, InterruptedException {
        Path key = folder.resolve("key.asc");
        Files.createDirectories(keys());
        try {
            gpg("--quick-generate-key", "release@example.org", "rsa2048", "sign");
            gpg("--armor", "--output", key.toString(), "--export-secret-keys");
        } finally {
            run(folder, List.of("gpgconf", "--homedir", keys().toString(), "--kill", "gpg-agent"));
        }
        return Files.readString(key);
    }

    private Path keys() {
        return folder.resolve("keys");
    }

    private void gpg(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "gpg", "--homedir", keys().toString(), "--batch", "--pinentry-mode=loopback", "--passphrase=test"));
        command.addAll(List.of(arguments));
        run(folder, command);
    }
}
