// SPDX-License-Identifier: Apache-2.0
/**
 * Tools for testing event-sourced code.
 *
 * <p>{@link io.holdfast.testkit.DeciderSpecification} tests the decisions of a {@link
 * io.holdfast.eventstore.decider.StreamDecider} without a store. {@link
 * io.holdfast.testkit.StreamAssert} checks the events of a stream. {@link
 * io.holdfast.testkit.TestClock} and {@link io.holdfast.testkit.CountingIds} make times and ids
 * predictable.
 *
 * <p>{@link io.holdfast.testkit.CassandraExtension} provides a real Cassandra for JUnit 5 tests,
 * shared by all tests of a JVM. It runs in a container if Docker is available, otherwise embedded.
 *
 * <pre>{@code
 * class OrdersTest {
 *   private static final EventStore STORE =
 *       CassandraExtension.shared().startEventStore(OrderEvent.class);
 * }
 * }</pre>
 *
 * <p>The system property or JUnit configuration parameter {@code holdfast.test.cassandra} selects
 * the source: {@code auto}, {@code testcontainers} or {@code embedded}.
 */
@NullMarked
package io.holdfast.testkit;

import org.jspecify.annotations.NullMarked;
