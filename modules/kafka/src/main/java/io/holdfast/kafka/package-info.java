// SPDX-License-Identifier: Apache-2.0
/** Publishes events to Apache Kafka. Begin with {@link io.holdfast.kafka.KafkaPublisher}. */
@NullMarked
package io.holdfast.kafka;

import org.jspecify.annotations.NullMarked;
