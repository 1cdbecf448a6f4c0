// SPDX-License-Identifier: Apache-2.0
/**
 * A real Cassandra node in a child JVM, or a small cluster of such nodes, for tests and demos. No
 * installation is needed: Cassandra comes from Maven Central, inside {@code
 * holdfast-cassandra-distribution}.
 *
 * <pre>{@code
 * try (EmbeddedCassandra node = EmbeddedCassandra.builder().start();
 *     CqlSession session =
 *         CqlSession.builder()
 *             .addContactPoint(node.contactPoint())
 *             .withLocalDatacenter(node.datacenter())
 *             .build()) {
 *   session.execute("SELECT release_version FROM system.local");
 * }
 * }</pre>
 *
 * <p>The node binds only to a loopback address, and has its own JVM, class path and environment. It
 * exits with the JVM that started it, even if that JVM is killed. Every call blocks: do not call
 * these classes on the thread of an actor or an event loop.
 */
@NullMarked
package io.holdfast.embedded;

import org.jspecify.annotations.NullMarked;
