package io.coordkit.internal.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class CausesTest {
    private final IOException inner = new IOException("reset");
    private final IOException middle = new IOException("read", inner);
    private final RuntimeException outer = new IllegalStateException(middle);

    @Test
    void chain_leadsFromTheFailureToItsRoot() {
        assertThat(Causes.chain(outer)).containsExactly(outer, middle, inner);
        assertThat(Causes.chain(null)).isEmpty();
        assertThat(Causes.root(outer)).isSameAs(inner);
        assertThat(Causes.root(inner)).isSameAs(inner);
    }

    @Test
    void first_isTheOutermostOfItsType() {
        assertThat(Causes.first(IOException.class, outer)).containsSame(middle);
        assertThat(Causes.first(SQLException.class, outer)).isEmpty();
    }

    @Test
    void causesInACycle_endTheWalk() {
        inner.initCause(outer);

        assertThat(Causes.chain(outer).limit(1_000).count()).isLessThan(1_000);
    }

    @Test
    void unwrap_removesOnlyTheWrapperOfAFuture() {
        CompletionException withoutCause = new CompletionException("no answer", null);

        assertThat(Causes.unwrap(new CompletionException(outer))).isSameAs(outer);
        assertThat(Causes.unwrap(outer)).isSameAs(outer);
        assertThat(Causes.unwrap(withoutCause)).isSameAs(withoutCause);
    }
}
