// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** A persistent actor that stores each line that it gets. */
final class Diary extends EventSourcedBehavior<Object, Object, Integer> {
  static final String ID = "Diary|1";

  Diary(String id) {
    super(PersistenceId.ofUniqueId(id));
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<Object, Object, Integer> commandHandler() {
    return (lines, line) -> Effect().persist(line);
  }

  @Override
  public EventHandler<Integer, Object> eventHandler() {
    return (lines, line) -> lines + 1;
  }
}
