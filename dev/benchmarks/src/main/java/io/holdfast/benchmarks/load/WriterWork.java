// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * The work of the writers of a {@link LoadDriver}.
 *
 * @param inFlight the number of commands in flight at a time
 * @param events the number of events that each command persists
 * @param startsAnew whether each command starts a new writer, which is stopped afterwards;
 *     otherwise the writers stay
 * @param chooser chooses the writer of a command
 * @param persistenceId the persistence id of a writer
 */
public record WriterWork(
    int inFlight,
    int events,
    boolean startsAnew,
    StreamChooser chooser,
    IntFunction<String> persistenceId) {

  /**
   * The work of persistent actors for a load.
   *
   * @param name the prefix of the persistence ids of new writers
   * @throws IllegalArgumentException if persistent actors do not support the load
   */
  public static WriterWork of(Load load, String name) {
    if (load instanceof Load.Append append) {
      return new WriterWork(
          append.inFlight(),
          append.events(),
          append.choice() == Load.Choice.NEW,
          StreamChooser.of(append),
          writer -> name + "-" + writer);
    } else if (load instanceof Load.Recover recover) {
      AtomicInteger next = new AtomicInteger();
      int streams = recover.stored().streams();
      return new WriterWork(
          recover.inFlight(),
          0,
          true,
          place -> next.getAndIncrement() % streams,
          recover.stored()::id);
    }
    throw new IllegalArgumentException("persistent actors have no use for " + load);
  }
}
