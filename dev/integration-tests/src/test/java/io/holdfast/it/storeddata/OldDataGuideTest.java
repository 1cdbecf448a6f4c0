// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.storeddata;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.eventstore.Blocking;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.ListedStream;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamClosedException;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.it.fixtures.Guide;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The programs and commands of {@code docs/guide/old-data.md}. */
class OldDataGuideTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  private static final String PAGE = "guide/old-data.md";

  sealed interface Entry {
    long cents();
  }

  record CarriedForward(long cents) implements Entry {}

  record Posted(long cents) implements Entry {}

  static class Periods {
    static void close(TypedStreams<Entry> ledgers, int year, String account) {
      String ended = year + ":" + account;
      Blocking.await(ledgers.store().closeStream(ledgers.streamId(ended), ExpectedVersion.any()));
      long balance =
          Blocking.await(ledgers.read(ended)).payloads().stream().mapToLong(Entry::cents).sum();
      NewEvent<Entry> opening = NewEvent.of(new CarriedForward(balance));
      Blocking.await(ledgers.append((year + 1) + ":" + account, 0, opening.withId("opening")));
    }
  }

  static class Archive {
    static void list(ActorSystem<?> system, EventStore store, String prefix, Path idFile)
        throws IOException {
      var closed =
          ListedStream.all(system, store, Optional.empty())
              .filter(stream -> stream.streamId().startsWith(prefix))
              .mapAsync(8, stream -> store.getStreamInfo(stream.streamId()))
              .filter(StreamInfo::closed)
              .map(StreamInfo::streamId);
      Files.write(idFile, Blocking.await(closed.runWith(Sink.seq(), system)));
    }

    static void delete(EventStore store, Path idFile) throws IOException {
      for (String id : Files.readAllLines(idFile)) {
        if (!Blocking.await(store.getStreamInfo(id)).closed()) {
          throw new IllegalArgumentException("There is no closed stream '" + id + "'");
        }
        Blocking.await(store.deleteStream(id, ExpectedVersion.any()));
      }
    }
  }

  @Test
  void showsItsPrograms() {
    Guide.assertStandsIn(PAGE, Periods.class, Archive.class);
  }

  private static TestCluster start(String keyspace) {
    return TestCluster.start(
        CASSANDRA,
        keyspace,
        1,
        "",
        builder -> builder.serializer(JsonEventSerializer.of(Entry.class)));
  }

  @Test
  @Tag("slow")
  @Tag("cli")
  void aClosedYearIsArchivedAndComesBackInAnotherKeyspace(@TempDir Path folder) throws Exception {
    PageShell shell = new PageShell(PAGE, folder, KEYSPACES.empty());
    try (TestCluster cluster = start(shell.keyspace())) {
      ActorSystem<?> system = cluster.node(0).system();
      EventStore store = cluster.store(0);
      TypedStreams<Entry> ledgers = store.streams("Ledger", Entry.class);
      get(ledgers.append("2025:17", new Posted(500), new Posted(-120)));
      get(ledgers.append("2025:open", new Posted(7)));
      Periods.close(ledgers, 2025, "17");
      get(ledgers.append("2026:17", new Posted(20)));
      Periods.close(ledgers, 2025, "17");
      assertThatThrownBy(() -> Blocking.await(ledgers.append("2025:17", new Posted(1))))
          .isInstanceOf(StreamClosedException.class);

      Path ids = folder.resolve("2025.txt");
      Archive.list(system, store, "Ledger|2025:", ids);
      assertThat(shell.run(shell.block(0))).contains("Exported 2 events of 1 stream");
      assertThat(shell.run(shell.block(1)))
          .contains("Would import 0 events", "2 events were stored already");
      Archive.delete(store, ids);

      List<Entry> rebuilt =
          get(
              store
                  .readAll(FeedFilter.all(), FeedOffset.beginning())
                  .map(item -> item.event().payloadAs(Entry.class))
                  .runWith(Sink.seq(), system));
      assertThat(rebuilt)
          .containsExactlyInAnyOrder(new CarriedForward(380), new Posted(20), new Posted(7));
    }

    PageShell other = new PageShell(PAGE, folder, KEYSPACES.empty());
    try (TestCluster cluster = start(other.keyspace())) {
      get(cluster.store(0).ready());
      other.run(other.block(1).replace("--dry-run", "--yes"));
      assertThat(get(cluster.store(0).streams("Ledger", Entry.class).read("2025:17")).payloads())
          .containsExactly(new Posted(500), new Posted(-120));
    }
  }
}
