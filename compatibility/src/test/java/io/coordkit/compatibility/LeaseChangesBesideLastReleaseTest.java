package io.coordkit.compatibility;

import org.junit.jupiter.api.Tag;

@Tag("variant")
class LeaseChangesBesideLastReleaseTest extends LeaseChangesSideBySideTest {
    @Override
    String release() {
        return Released.LAST;
    }
}
