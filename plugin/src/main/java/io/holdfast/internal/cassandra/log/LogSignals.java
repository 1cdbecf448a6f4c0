// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** Tells the readers of the logs which rows this actor system has written. Thread-safe. */
public final class LogSignals {
  private final List<BiConsumer<UUID, LogRow>> listeners = new CopyOnWriteArrayList<>();

  /** Adds a listener, which must not block. */
  public void listen(BiConsumer<UUID, LogRow> listener) {
    listeners.add(listener);
  }

  public void written(UUID writer, LogRow row) {
    listeners.forEach(listener -> listener.accept(writer, row));
  }
}
