module outside {
    requires io.coordkit;
    requires io.coordkit.txn.grpc;
    requires io.grpc;
    requires java.sql;
}
