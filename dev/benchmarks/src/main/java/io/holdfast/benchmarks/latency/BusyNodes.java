// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.load.StreamEvent;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The nodes of a subject, to which the clients of a {@link BusyStream} send their commands. */
interface BusyNodes {
  /** Why a command has failed. Only after {@link #UNKNOWN} may its event be stored. */
  enum Cause {
    CONFLICT,
    OVERLOADED,
    UNAVAILABLE,
    UNKNOWN;

    /** The name of the figure that counts these failures. */
    String figure() {
      return name().toLowerCase(Locale.ROOT);
    }

    static Stream<Cause> all() {
      return Stream.of(values());
    }
  }

  /** Sends a command that stores this one event. Nodes are numbered from 0. */
  CompletionStage<?> sell(int node, String stream, StreamEvent.Written event);

  /** Reads the events of a stream from the database. */
  List<StreamEvent.Written> stored(String stream) throws Exception;

  /** The node on which the actor of an active stream runs. */
  default int host(String stream) {
    return 0;
  }

  /**
   * Classifies the failure of a command.
   *
   * @throws IllegalStateException if no load explains it, which ends the run
   */
  default Cause causeOf(Throwable failure) {
    throw new IllegalStateException("a command failed", failure);
  }
}
