/** The gRPC transport for remote participants and destinations. */
@NullMarked
package io.coordkit.txn.grpc;

import org.jspecify.annotations.NullMarked;
