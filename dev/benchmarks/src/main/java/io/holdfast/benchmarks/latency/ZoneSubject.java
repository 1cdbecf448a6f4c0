// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.subject.JobSubject;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The columns of {@link ZoneBenchmark}. Those of one product share a JVM and its tables. */
enum ZoneSubject {
  /** With {@code local-rack}. */
  HOLDFAST(JobSubject.HOLDFAST),
  HOLDFAST_NO_RACK(JobSubject.HOLDFAST),
  BASELINE(JobSubject.BASELINE),
  PEER_CASSANDRA(JobSubject.PEER_CASSANDRA),
  PEER_CASSANDRA_NO_TAG(JobSubject.PEER_CASSANDRA),
  /** The primary is in another zone, as for two of three nodes. */
  PEER_JDBC(JobSubject.PEER_JDBC),
  /** The primary is in the node's zone. */
  PEER_JDBC_NEAR(JobSubject.PEER_JDBC);

  final JobSubject product;

  ZoneSubject(JobSubject product) {
    this.product = product;
  }

  /** On a peer, an append is already a command to an actor. */
  List<ZoneCase> cases() {
    return Stream.of(ZoneCase.values())
        .filter(load ->
            switch (load) {
              case APPEND, READ, NEW, DEPLOYED, CLIENTS_64 -> true;
              case COMMAND, PERSIST, VERSION, UNCACHED -> !product.isPeer();
              case TRANSFER -> product != JobSubject.PEER_CASSANDRA;
              case HANDLER -> this != PEER_CASSANDRA_NO_TAG;
            })
        .toList();
  }

  /** Whether a case waits only for its own requests, and neither for a poll nor for the CPU. */
  boolean countsTrips(ZoneCase load) {
    return load != ZoneCase.CLIENTS_64 && !(load == ZoneCase.HANDLER && product.isPeer());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
