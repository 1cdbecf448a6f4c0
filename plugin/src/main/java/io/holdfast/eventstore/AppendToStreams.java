// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Events to append to several streams: all of them are stored, or none. Immutable.
 *
 * <pre>{@code
 * store.appendAll(
 *     AppendToStreams.of(
 *             AppendBatchInput.of("Account|1", List.of(withdrawn)).withExpectedVersion(4),
 *             AppendBatchInput.of("Account|2", List.of(deposited)))
 *         .checking("Customer|5", ExpectedVersion.exactly(8)));
 * }</pre>
 *
 * @param batches the events for each stream, with the condition that it must meet. A stream whose
 *     batch is empty is only checked
 * @param checks conditions that further streams must meet; nothing is appended to these
 */
public record AppendToStreams(List<AppendBatchInput> batches, Map<String, ExpectedVersion> checks) {
  /** The maximum number of streams, including those that are only checked. */
  public static final int MAX_STREAMS = 20;

  public AppendToStreams {
    for (AppendBatchInput batch : requireNonNull(batches, "batches")) {
      requireNonNull(batch, "batches: one of them");
    }
    requireNonNull(checks, "checks")
        .forEach((streamId, expected) -> {
          requireNonNull(streamId, "streamId");
          requireNonNull(expected, "expectedVersion");
        });
    batches = List.copyOf(batches);
    checks = Map.copyOf(checks);
  }

  /** Batches for different streams. */
  public static AppendToStreams of(AppendBatchInput... batches) {
    return new AppendToStreams(Arrays.asList(requireNonNull(batches, "batches")), Map.of());
  }

  /**
   * Appends only if the given stream also meets a condition at the same moment. Use this for a
   * stream that must not have changed, but gets no new events.
   */
  public AppendToStreams checking(String streamId, ExpectedVersion expectedVersion) {
    requireNonNull(streamId, "streamId");
    Map<String, ExpectedVersion> all = new LinkedHashMap<>(checks);
    if (all.put(streamId, requireNonNull(expectedVersion, "expectedVersion")) != null) {
      throw new IllegalArgumentException(
          "stream '%s' is checked twice; one condition belongs to a stream".formatted(streamId));
    }
    return new AppendToStreams(batches, all);
  }
}
