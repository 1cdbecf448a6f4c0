// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.settings;

/** The limit for all reads of a node. The event store derives its own limit from it. */
public final class ReadSettings {
  /** Read once, because some collectors change the figure, and settings are compared. */
  public static final long HEAP = Runtime.getRuntime().maxMemory();

  /**
   * The upper limit for {@code auto}: answers that are on their way also take Cassandra's memory.
   */
  private static final long MOST_READ_BYTES = 512 << 20;

  private ReadSettings() {}

  /** The most bytes that all reads hold together. */
  public static long maxReadBytes(Section cassandra) {
    return cassandra.text("max-read-bytes").equals("auto")
        ? Math.min(MOST_READ_BYTES, HEAP / 4)
        : cassandra.bytes("max-read-bytes", 1 << 20, Integer.MAX_VALUE);
  }
}
