package io.coordkit.txn.grpc;

import io.coordkit.internal.classpath.VersionConflict;
import io.coordkit.txn.grpc.v1.BranchRequest;
import io.coordkit.txn.grpc.v1.ParticipantGrpc;
import java.util.List;

/** Checks the generated classes against the application's gRPC and Protobuf, so that a conflict is found at start-up. */
final class GeneratedCode {
    private GeneratedCode() {}

    /**
     * Loads the classes. It uses only those of release 1, because an application may have generated them
     * itself, from the proto file of that release.
     *
     * @throws io.coordkit.ConfigurationException if a library is too old for them
     */
    static void load() {
        VersionConflict.explaining(
                () -> List.of(BranchRequest.getDefaultInstance(), ParticipantGrpc.getServiceDescriptor()));
    }
}
