// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.subject;

import static java.util.Objects.requireNonNull;

import io.holdfast.benchmarks.database.CassandraKeyspace;
import io.holdfast.benchmarks.database.PostgresSchema;
import io.holdfast.benchmarks.database.Sync;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a subject. Its first node creates them.
 *
 * @param keyspace also names the schema in PostgreSQL
 */
public record Site(JobSubject subject, CassandraKeyspace keyspace, @Nullable String postgresql) {
  /** Other tables in the same database. */
  public Site another(int number) {
    return another(String.valueOf(number));
  }

  public Site another(String suffix) {
    return new Site(
        subject,
        new CassandraKeyspace(
            keyspace.cassandra(), keyspace.dataFolder(), keyspace.name() + "_" + suffix),
        postgresql);
  }

  /** Starts the only node of these tables. In PostgreSQL, closing the node drops them. */
  public JobStore startOnlyNode(Sync sync) throws Exception {
    return subject.isPeer() ? startPeer(sync, false) : new HoldfastJobStore(keyspace);
  }

  /** Starts one of several nodes that use these tables in turn. It supports each {@code Use}. */
  public JobStore startNextNode(String holdfastSettings) throws Exception {
    return subject.isPeer()
        ? startPeer(Sync.DURABLE, true)
        : HoldfastJobStore.forAllUses(keyspace, holdfastSettings);
  }

  private JobStore startPeer(Sync sync, boolean keepsTables) throws Exception {
    if (subject == JobSubject.PEER_CASSANDRA) {
      return new CassandraPeerJobStore(keyspace);
    }
    String url = requireNonNull(postgresql);
    PostgresSchema schema =
        keepsTables ? PostgresSchema.kept(url, keyspace.name()) : new PostgresSchema(url);
    return new JdbcPeerJobStore(keyspace.cassandra(), url, schema, sync);
  }
}
