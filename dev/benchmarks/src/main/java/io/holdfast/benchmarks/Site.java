// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks;

import org.jspecify.annotations.Nullable;

/**
 * The tables of a subject. Its first node creates them.
 *
 * @param keyspace also names the schema in PostgreSQL
 */
record Site(JobSubject subject, CassandraKeyspace keyspace, @Nullable String postgresql) {
  /** Other tables in the same database. */
  Site another(int number) {
    return another(String.valueOf(number));
  }

  Site another(String suffix) {
    return new Site(
        subject,
        new CassandraKeyspace(
            keyspace.cassandra(), keyspace.dataFolder(), keyspace.name() + "_" + suffix),
        postgresql);
  }
}
