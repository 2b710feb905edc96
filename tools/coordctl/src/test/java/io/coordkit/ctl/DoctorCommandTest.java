package io.coordkit.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DoctorCommandTest {
    @Test
    void silentStores_areFindings_andTheOthersAreChecked(@TempDir Path directory) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            String login = "://shop:s3cretWord@" + address;

            DoctorRun run = DoctorRun.of(
                    Map.of(
                            "coordkit.locks.uri",
                            "redis" + login,
                            "coordkit.ids.a.type",
                            "snowflake",
                            "coordkit.ids.a.worker-store",
                            "zk" + login,
                            "coordkit.ids.b.type",
                            "segment",
                            "coordkit.ids.b.store",
                            "etcd" + login,
                            "coordkit.ids.c.type",
                            "segment",
                            "coordkit.ids.c.store",
                            "jdbc:postgresql://" + address + "/a?password=s3cretWord - jdbc:mysql" + login + "/b",
                            "coordkit.tcc.log",
                            directory.toUri().toString()),
                    "--timeout=1s");

            run.exits(ExitCode.UNREACHABLE).hides("s3cretWord").has("warning", "name", "coordkit.tcc.name");
            for (String scheme : new String[] {"redis", "zk", "etcd", "jdbc:postgresql", "jdbc:mysql"}) {
                run.has("problem", "connection", "\"store\":\"" + scheme + "://" + address);
            }
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void wrongSettings_areFindings_andTheOthersAreChecked(@TempDir Path directory) {
        String log = directory.toUri().toString();

        DoctorRun.of(Map.of(
                        "coordkit.locks.uri",
                        "shop:s3cretWord@somewhere",
                        "coordkit.ids.a.type",
                        "segment",
                        "coordkit.ids.b.type",
                        "snowflake",
                        "coordkit.ids.b.worker",
                        "1",
                        "coordkit.tcc.pasword",
                        "s3cretWord",
                        "coordkit.tcc.log",
                        log,
                        "coordkit.tcc.name",
                        "a",
                        "coordkit.two-phase.log",
                        log,
                        "coordkit.two-phase.name",
                        "a"))
                .exits(ExitCode.FAILED)
                .hides("s3cretWord")
                .has("problem", "values", "no known scheme")
                .has("problem", "values", "coordkit.ids.a.store must be set")
                .has("warning", "worker", "ids.b")
                .has("problem", "start", "Unknown setting coordkit.tcc.pasword")
                .has("warning", "home", "coordkit.name");
    }

    @Test
    void table_hasEachRemedyBelowItsFinding_andWarningsFailOnlyIfStrict() {
        Map<String, String> settings = Map.of("coordkit.locks.uri", "memory:shop");

        Ctl run = Ctl.with(settings, "doctor", "--timeout=60s").expect(ExitCode.DONE);

        assertThat(run.out())
                .containsPattern(
                        "== memory:shop\nLEVEL +PARTS +CHECK +FINDING\nwarning +locks +durability +Locks in memory.*\n +-> Use a server");
        assertThat(run.err()).contains("problem: 0, warning: 1");
        DoctorRun.of(settings, "--strict").exits(ExitCode.FAILED);
    }

    @Test
    void withoutSettings_isCalledWrongly() {
        assertThat(Ctl.run("doctor").expect(ExitCode.CALLED_WRONGLY).err()).contains("--config");
    }
}
