// SPDX-License-Identifier: Apache-2.0
/**
 * Holdfast in a Spring Boot application. The starter makes an {@link
 * io.holdfast.eventstore.EventStore} a bean, and starts and stops its actor system with the
 * application. Settings of Holdfast, Pekko and the Cassandra driver come from Spring's environment.
 *
 * <pre>{@code
 * @Bean
 * EventSerializer eventSerializer() {
 *   return JsonEventSerializer.of(OrderEvent.class);
 * }
 * }</pre>
 *
 * <p>A decider with {@link io.holdfast.spring.Aggregate} handles commands, and a bean that is an
 * {@link io.holdfast.spring.EventSubscription} handles events. {@link
 * io.holdfast.spring.HoldfastTest} is a test slice. {@code docs/guide/spring-boot.md} has a
 * complete application.
 */
@NullMarked
package io.holdfast.spring;

import org.jspecify.annotations.NullMarked;
