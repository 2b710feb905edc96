/** Messages from the outbox to Kafka. Begin with {@link io.coordkit.kafka.KafkaMessages}. */
@NullMarked
package io.coordkit.kafka;

import org.jspecify.annotations.NullMarked;
