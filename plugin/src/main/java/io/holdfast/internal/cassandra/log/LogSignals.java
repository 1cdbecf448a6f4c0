// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.log;

import io.holdfast.internal.writerlog.LogRow;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/**
 * Tells the readers of the logs which rows this actor system has written, and the writers how many
 * nodes read. Thread-safe.
 */
public final class LogSignals {
  private final List<BiConsumer<UUID, LogRow>> listeners = new CopyOnWriteArrayList<>();

  private volatile int readingNodes;

  public void setReadingNodes(int nodes) {
    readingNodes = nodes;
  }

  /**
   * Whether several nodes may divide the entries of a row. For a single one, lanes only cost time.
   */
  public boolean hasSeveralReaders() {
    return readingNodes > 1;
  }

  /** Adds a listener, which must not block. */
  public void listen(BiConsumer<UUID, LogRow> listener) {
    listeners.add(listener);
  }

  public void written(UUID writer, LogRow row) {
    listeners.forEach(listener -> listener.accept(writer, row));
  }
}
