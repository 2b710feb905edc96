/** What every gRPC call has: request ID, trace, token, deadline, and a status for each failure. */
@NullMarked
package io.coordkit.samples.calls;

import org.jspecify.annotations.NullMarked;
