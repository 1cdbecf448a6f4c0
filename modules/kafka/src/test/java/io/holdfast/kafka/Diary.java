// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** A persistent actor that stores each line that it gets. */
final class Diary extends EventSourcedBehavior<String, String, Integer> {
  static final String ID = "Diary|1";

  Diary() {
    super(PersistenceId.ofUniqueId(ID));
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<String, String, Integer> commandHandler() {
    return (lines, line) -> Effect().persist(line);
  }

  @Override
  public EventHandler<Integer, String> eventHandler() {
    return (lines, line) -> lines + 1;
  }
}
