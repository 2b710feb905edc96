/** Participants and destinations in other services, over gRPC. */
@NullMarked
package io.coordkit.txn.grpc;

import org.jspecify.annotations.NullMarked;
