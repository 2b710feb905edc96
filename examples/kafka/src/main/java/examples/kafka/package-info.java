/** Messages from an outbox through Kafka to an inbox. */
@NullMarked
package examples.kafka;

import org.jspecify.annotations.NullMarked;
