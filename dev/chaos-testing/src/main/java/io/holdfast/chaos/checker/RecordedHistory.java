// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.HistoryReader;
import io.holdfast.chaos.history.HistoryRecord;
import io.holdfast.chaos.history.Observation;
import io.holdfast.chaos.history.Operation;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A whole history in memory, by streams. One million operations take some hundred megabytes.
 *
 * @param streams with the operations on them; of an append to several streams, each has its part
 * @param appendsToSeveral the same as whole operations
 * @param lastAt the latest time in it
 * @param cutOff whether its last line was half of one
 */
public record RecordedHistory(
    HistoryRecord.Header header,
    Collection<StreamHistory> streams,
    List<Op> appendsToSeveral,
    List<Consumer> consumers,
    List<Fault> faults,
    List<HistoryRecord.Observed> observations,
    long lastAt,
    boolean cutOff) {
  /** All operations, as clients have asked for them. */
  public Stream<Op> operations() {
    return Stream.concat(
        streams.stream()
            .flatMap(stream -> stream.ops().stream())
            .filter(op -> !(op.operation() instanceof Operation.Part)),
        appendsToSeveral.stream());
  }

  /** All that it says of one stream; nothing where it does not know it. */
  public StreamHistory stream(String id) {
    return streams.stream()
        .filter(stream -> stream.id().equals(id))
        .findFirst()
        .orElseGet(() -> new StreamHistory(id));
  }

  /**
   * Reads a file.
   *
   * @throws io.holdfast.chaos.history.UnusableHistoryException if it is no history, or contradicts
   *     itself
   */
  public static RecordedHistory load(Path file) {
    try (HistoryReader reader = HistoryReader.open(file)) {
      HistoryLoader loader = new HistoryLoader();
      for (HistoryRecord record = reader.next(); record != null; record = reader.next()) {
        loader.add(record, String.format(Locale.ROOT, "line %,d", reader.lineNumber()));
      }
      return loader.end(reader.header(), reader.wasCutOff());
    }
  }

  <T extends Observation> Stream<T> observed(Class<T> kind) {
    return observations.stream()
        .map(HistoryRecord.Observed::observation)
        .filter(kind::isInstance)
        .map(kind::cast);
  }
}
