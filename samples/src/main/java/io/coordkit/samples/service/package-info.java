/** The parts that both services and the checkout share: command line, database, gRPC server and ID journal. */
@NullMarked
package io.coordkit.samples.service;

import org.jspecify.annotations.NullMarked;
