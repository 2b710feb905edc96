/**
 * The HTTP transport for calls to participants and for outcome queries. {@link io.coordkit.txn.http.TxnHandler} is the
 * server side, and {@link io.coordkit.txn.http.HttpEndpoints} the client side. {@code txn-http/PROTOCOL.md}
 * describes the protocol.
 */
@NullMarked
package io.coordkit.txn.http;

import org.jspecify.annotations.NullMarked;
