package io.coordkit.product.stores;

import io.coordkit.product.fixtures.Database;

class MariaDbSnapshotTest extends SnapshotCases {
    MariaDbSnapshotTest() {
        super(Database.MARIADB.createUrl());
    }
}
