package io.coordkit.txn.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.txn.AbortCode;
import io.coordkit.txn.Payload;
import io.coordkit.txn.TxnException;
import io.coordkit.txn.TxnState;
import io.coordkit.txn.core.internal.files.ChangeCodec;
import io.coordkit.txn.core.internal.files.LogChange;
import io.coordkit.txn.core.internal.files.LogEntry;
import io.coordkit.txn.core.internal.files.LogFrame;
import io.coordkit.txn.core.internal.files.SegmentImage;
import io.coordkit.txn.spi.TxnBranch;
import io.coordkit.txn.spi.TxnFacts;
import io.coordkit.txn.spi.TxnRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The golden file is what users' disks contain. It is never edited; a new format gets a file of its own. */
class LogFormatTest {
    private static final long SEGMENT = 7;
    private static final List<TxnBranch> BRANCHES =
            List.of(new TxnBranch("1", "stock", Payload.of(new byte[] {0, (byte) 0xff})));
    private static final TxnRecord TRANSACTION = new TxnRecord(
            "gid-1", TxnState.ABORTING, "t\u00fckendi", 2, "shop/9", Instant.ofEpochMilli(2_000), BRANCHES);

    private static final TxnFacts FACTS = new TxnFacts(
            "two-phase", AbortCode.REFUSED, "stock", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");

    private static final List<LogChange> FIRST = first(FACTS);
    private static final List<LogChange> SECOND =
            List.of(new LogChange.Finished(List.of("gid-1", "b")), new LogChange.Forgotten(List.of("c")));

    private static List<LogChange> first(TxnFacts facts) {
        LogEntry entry = new LogEntry(TRANSACTION, facts, Instant.ofEpochMilli(1_000), true, "not\u00fc");
        return List.of(new LogChange.Chain(5, 700, 3), new LogChange.Put(entry));
    }

    private static byte[] golden(int format) throws IOException {
        try (InputStream in = LogFormatTest.class.getResourceAsStream("segment-format-" + format + ".hex")) {
            assertThat(in).isNotNull();
            String hex = new String(in.readAllBytes(), StandardCharsets.US_ASCII).replaceAll("\\s", "");
            return HexFormat.of().parseHex(hex);
        }
    }

    private static byte[] written() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(LogFrame.preamble(LogFrame.FORMAT, SEGMENT));
        bytes.writeBytes(LogFrame.encode(SEGMENT, LogFrame.PREAMBLE, 0, 1_500, FIRST));
        bytes.writeBytes(LogFrame.encode(SEGMENT, bytes.size(), bytes.size(), 1_600, SECOND));
        return bytes.toByteArray();
    }

    @Test
    void format2_isWrittenAsInTheGoldenFile() throws IOException {
        assertThat(LogFrame.FORMAT).isEqualTo(2);
        assertThat(HexFormat.of().formatHex(written())).isEqualTo(HexFormat.of().formatHex(golden(2)));
    }

    @Test
    void format2_isReadFromTheGoldenFile() throws IOException {
        assertReads(golden(2), FIRST);
    }

    @Test
    void format1_isReadFromTheGoldenFile_withoutFacts() throws IOException {
        assertReads(golden(1), first(TxnFacts.NONE));
    }

    private static void assertReads(byte[] golden, List<LogChange> first) {
        SegmentImage image = SegmentImage.of("golden", SEGMENT, golden);
        assertThat(image.torn()).isZero();
        assertThat(image.frames()).extracting(LogFrame::changes).containsExactly(first, SECOND);
        assertThat(image.frames()).extracting(LogFrame::millis).containsExactly(1_500L, 1_600L);
        assertThat(image.durable()).isEqualTo(image.frames().get(1).offset());
    }

    @Test
    void value_followsItsPut_asAForgottenTextThatIsNoGid() throws IOException {
        List<LogChange> withValue = first(FACTS.withValue("0:long:17"));
        List<LogChange> spelledOut = new ArrayList<>(FIRST);
        spelledOut.add(new LogChange.Forgotten(List.of("value 0:long:17")));

        assertThat(LogChange.encode(withValue)).isEqualTo(LogChange.encode(spelledOut));
        assertThat(ChangeCodec.read(LogChange.encode(spelledOut))).isEqualTo(withValue);
    }

    @Test
    void formatOfALaterVersion_isRefused() {
        byte[] later = LogFrame.preamble(LogFrame.FORMAT + 1, SEGMENT);
        assertThatThrownBy(() -> SegmentImage.of("later", SEGMENT, later))
                .isInstanceOf(TxnException.class)
                .hasMessageContaining("has format 3")
                .hasMessageContaining("later version");
    }

    @Test
    void bytesOfAnotherSegment_areNoneOfThisOnes() {
        assertThat(SegmentImage.of("moved", SEGMENT, written()).isBegun()).isTrue();
        assertThat(SegmentImage.of("moved", SEGMENT + 1, written()).isBegun()).isFalse();
    }

    @Test
    void unknownChanges_areRefusedByTheirKind() {
        assertThatThrownBy(() -> ChangeCodec.read(new byte[] {9, 0, 0, 0, 0}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("kind 9");
    }
}
