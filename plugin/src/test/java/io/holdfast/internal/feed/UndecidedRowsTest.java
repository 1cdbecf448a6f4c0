// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.feed.offset.FeedPosition;
import io.holdfast.internal.feed.selection.EntryFilter;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.writerlog.LogEntry;
import io.holdfast.internal.writerlog.LogRow;
import io.holdfast.internal.writerlog.WriterList;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The lookups of a reader whose writers are slow to settle their rows. */
class UndecidedRowsTest implements EntryFilter {
  private final Set<String> askedStreams = new TreeSet<>();
  private final CompletableFuture<Void> answers = new CompletableFuture<>();
  private final ModelKeyspace keyspace =
      new ModelKeyspace() {
        @Override
        public CompletionStage<Optional<StreamOwnership>> readOwnership(String id) {
          askedStreams.add(id);
          return answers.thenCompose(allowed -> super.readOwnership(id));
        }
      };
  private final SteppedReader reader = new SteppedReader(keyspace);

  @Test
  void asksForOneRowAtATimeWhileCassandraIsSlow() {
    List.of("a", "b", "c").forEach(stream -> log(newWriter(), 1, stream));
    reader.start(FeedPosition.BEGINNING, this);
    reader.pass(Duration.ofSeconds(5));
    assertThat(askedStreams).hasSize(1);

    answers.complete(null);
    reader.pass(Duration.ofMillis(100));
    assertThat(askedStreams).containsExactly("a", "b", "c");
  }

  @Test
  void asksOnlyWhenTheLogHasStoppedGrowing() {
    UUID writer = newWriter();
    log(writer, 1, "a");
    reader.start(FeedPosition.BEGINNING, this);
    for (int position = 2; position < 10; position++) {
      reader.pass(Duration.ofMillis(500));
      log(writer, position, "b" + position);
    }
    assertThat(askedStreams).isEmpty();

    reader.pass(Duration.ofSeconds(3));
    assertThat(askedStreams).containsExactly("a");
  }

  private UUID newWriter() {
    UUID id = new UUID(0, keyspace.writers.size() + 1L);
    assertThat(new WriterList(keyspace).register(id, Instant.EPOCH)).isCompleted();
    return id;
  }

  /** Logs a row that decides no other. */
  private void log(UUID writer, long position, String stream) {
    List<LogEntry> entries = List.of(new LogEntry(stream, 1, 1, 1, Set.of(), Set.of()));
    keyspace.insertLogRow(
        writer, new LogRow(position, entries, 1, Map.of(), Map.of(), List.of(), 1, Instant.EPOCH));
    reader.logs.notified(writer, position + 1);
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
