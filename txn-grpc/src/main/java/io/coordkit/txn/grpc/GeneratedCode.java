package io.coordkit.txn.grpc;

import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import java.util.List;

/** Checks the generated classes against the application's gRPC and Protobuf, so that a conflict is found at start-up. */
final class GeneratedCode {
    private GeneratedCode() {}

    /**
     * Loads one message and one service. That is enough, because all classes come from the same generators.
     *
     * @throws io.coordkit.ConfigurationException if a library is too old for them
     */
    static void load() {
        VersionConflict.explaining(
                () -> List.of(BranchRequest.getDefaultInstance(), ParticipantGrpc.getServiceDescriptor()));
    }
}
