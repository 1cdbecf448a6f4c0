// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

/** Where an application stores its events: the values of {@code holdfast.spring.store}. */
public enum StoreType {
  /** The Cassandra of the application's session, or of the driver's settings. */
  CASSANDRA,
  /** The memory of this process, without a cluster and without Cassandra. Needs the test kit. */
  MEMORY,
  /** A new keyspace in the Cassandra that the tests of this JVM share. Needs the test kit. */
  TEST_CASSANDRA
}
