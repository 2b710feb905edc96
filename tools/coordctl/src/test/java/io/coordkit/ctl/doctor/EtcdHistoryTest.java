package io.coordkit.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.testkit.server.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class EtcdHistoryTest {
    private static final ByteSequence KEY = ByteSequence.from(new byte[] {1});

    @Test
    void warns_ifEtcdHasNeverCompacted_orHasStoppedCompacting() throws Exception {
        try (EtcdServer server = EtcdServer.start();
                Client client =
                        Client.builder().endpoints("http://" + server.address()).build()) {
            KV etcd = client.getKVClient();
            assertThat(afterWrites(etcd, 1)).contains("level=ok", "few revisions");
            assertThat(afterWrites(etcd, 3))
                    .contains("level=warning", "deleted none", "--auto-compaction-retention=1h");

            etcd.compact(5).get();
            assertThat(afterWrites(etcd, 9)).contains("level=ok", "has deleted old");
            assertThat(afterWrites(etcd, 1)).contains("level=warning", "more than 10 revisions");
        }
    }

    private static String afterWrites(KV etcd, int writes) throws Exception {
        for (int i = 0; i < writes; i++) {
            etcd.put(KEY, KEY).get();
        }
        Checklist list = new Checklist("locks", "etcd", Duration.ofMinutes(1));
        new EtcdHistory(3, 10).check(etcd, KEY, list);
        return list.findings().toString();
    }
}
