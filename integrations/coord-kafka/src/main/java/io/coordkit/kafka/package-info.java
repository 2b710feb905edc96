/** Kafka destinations for the transactional outbox. Begin with {@link io.coordkit.kafka.KafkaMessages}. */
@NullMarked
package io.coordkit.kafka;

import org.jspecify.annotations.NullMarked;
