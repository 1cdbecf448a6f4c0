// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.concurrent.CompletionStage;

/** How an application uses a stream. On a peer, each of these is a message to an entity. */
public enum Use {
  /** Reads all events. */
  READ,
  /** Appends an event at an exact version. */
  APPEND,
  /** Lets a decider fold the events and add one. */
  COMMAND,
  /** Lets a persistent actor recover and persist an event. */
  ACTOR;

  /** The streams of a node, for one use. */
  public interface Streams extends Appends.Streams {
    /** Reads a stream as an application does. Fails unless it has this number of events. */
    CompletionStage<?> read(String stream, int events);

    /** The same from the database, even if the stream's state is in memory. */
    CompletionStage<?> verify(String stream, int events);
  }

  public static void requireEvents(String stream, long found, long expected) {
    if (found != expected) {
      throw new IllegalStateException(
          "%s has %s events, not %s".formatted(stream, found, expected));
    }
  }
}
