// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings that only the starter has.
 *
 * @param store Where events are stored. The values "memory" and "test-cassandra" are for tests, and
 *     need holdfast-testkit.
 * @param systemName Name of the actor system. All nodes of a cluster have the same.
 * @param json Version of Jackson for the events of an application without an EventSerializer bean.
 * @param embeddedCassandraFolder For development: starts a Cassandra with the application, which
 *     keeps its data in this folder. Needs holdfast-embedded-cassandra. The stores of tests ignore
 *     it.
 */
@ConfigurationProperties("holdfast.spring")
record HoldfastProperties(
    @DefaultValue("cassandra") StoreType store,
    @DefaultValue("holdfast") String systemName,
    @DefaultValue("jackson2") Json json,
    @DefaultValue("") String embeddedCassandraFolder) {
  /** The class path does not choose, because the choice decides which annotations count. */
  enum Json {
    JACKSON2,
    JACKSON3
  }
}
