// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.feed.selection.WantedRow;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.StoredBatch;
import io.holdfast.internal.writerlog.WriterList;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A reader follows a busy log, while the reads fail that would shorten its offsets. */
class OffsetPruningTest implements EntryFilter {
  private static final UUID SILENT = new UUID(0, 1);
  private static final UUID BUSY = new UUID(0, 2);

  /** The part of the offset that the silent writer has caused. */
  enum Remnant {
    CLOSED_LOG("2:1.2", ":1.2"),
    DECIDED_ROW("2:1.2@w01.1.0", "@w0");

    final String offset;
    final String part;

    Remnant(String offset, String part) {
      this.offset = offset;
      this.part = part;
    }
  }

  private final List<String> offsets = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private @Nullable RuntimeException fault;
  private int failedReads;

  private final ModelKeyspace keyspace =
      new ModelKeyspace() {
        @Override
        public CompletionStage<Long> readLogLimit(UUID writer) {
          return failingIf(writer.equals(SILENT), super.readLogLimit(writer));
        }

        @Override
        public CompletionStage<Optional<StoredBatch>> readBatch(String id, long sequenceNr) {
          return failingIf(id.equals("silent"), super.readBatch(id, sequenceNr));
        }
      };

  private final SteppedReader reader =
      new SteppedReader(keyspace) {
        @Override
        public void emit(List<WantedRow> rows) {
          rows.forEach(row -> offsets.add(row.after().toString()));
        }

        @Override
        public void fail(Throwable failure) {
          failures.add(failure);
        }
      };

  @ParameterizedTest
  @EnumSource
  void backsOffWhileStorageFailsAndPrunesAfterwards(Remnant remnant) {
    fault = new StorageException("timed out", StorageException.Effect.NONE);
    start(remnant);

    logEvery100Millis(100);
    assertThat(offsets).hasSize(100).last().asString().contains(remnant.part);
    assertThat(failedReads).as("at once, and after 1, 2 and 4 more seconds").isEqualTo(4);

    fault = null;
    logEvery100Millis(100);
    assertThat(offsets).hasSize(200).last().asString().doesNotContain(remnant.part);
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anyOtherFailureEndsTheReader(Remnant remnant) {
    fault = new IllegalStateException("a bug");
    start(remnant);

    logEvery100Millis(10);

    assertThat(failures).containsExactly(fault);
  }

  private <T> CompletionStage<T> failingIf(boolean isAffected, CompletionStage<T> answer) {
    if (fault == null || !isAffected) {
      return answer;
    }
    failedReads++;
    return failedFuture(fault);
  }

  private void start(Remnant remnant) {
    for (UUID writer : List.of(SILENT, BUSY)) {
      assertThat(new WriterList(keyspace).register(writer, Instant.EPOCH)).isCompleted();
    }
    log(SILENT, "silent");
    log(BUSY, "busy");
    if (remnant == Remnant.CLOSED_LOG) {
      keyspace.limitLog(SILENT, 2);
      keyspace.closeLog(SILENT, 1, 2, Instant.EPOCH);
    }
    reader.start(FeedPosition.of(FeedOffset.parse(remnant.offset)), this);
  }

  private void logEvery100Millis(int rows) {
    for (int i = 0; i < rows; i++) {
      log(BUSY, "busy");
      reader.pass(Duration.ofMillis(100));
    }
  }

  /** Each row settles the previous one. */
  private void log(UUID writer, String stream) {
    long at = keyspace.end(writer);
    List<LogEntry> entries = List.of(new LogEntry(stream, at, at, at, Set.of(), Set.of()));
    keyspace.insertLogRow(
        writer, new LogRow(at, entries, at, Map.of(), Map.of(), List.of(), 1, Instant.EPOCH));
    reader.logs.notified(writer, at + 1);
  }

  @Override
  public boolean selects(LogEntry entry) {
    return true;
  }

  @Override
  public boolean wants(LogEntry entry, long from) {
    return true;
  }

  @Override
  public FeedFilter.SliceRange slices() {
    return FeedFilter.all().sliceRange();
  }
}
