package io.coordkit.samples.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputFilesTest {
    @Test
    void largeFile_isRejectedBeforeItFillsTheHeap(@TempDir Path folder) throws IOException {
        Path orders = folder.resolve("orders.csv");
        try (RandomAccessFile sparse = new RandomAccessFile(orders.toFile(), "rw")) {
            sparse.setLength(98_000_000);
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        Throwable failure = catchThrowable(() -> OrderFile.check(orders, UTF_8));

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(InputFiles.MAX_BYTES / 2);
        assertThat(failure).hasMessageContaining("is larger than");
    }
}
