package io.coordkit.spanning;

class H2SpanningTest extends SpanningContract {
    @Override
    Databases createDatabases() {
        return Databases.onH2();
    }
}
