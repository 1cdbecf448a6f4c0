// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.Damages;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.journal.Cleanup;
import io.holdfast.query.HoldfastReadJournal;
import io.holdfast.testkit.CassandraExtension;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tool on a keyspace whose feed keeps the events that actors delete. */
@Tag("slow")
@Tag("cli")
class KeptDeletionsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool source = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final Tool target = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  @Test
  void surviveARestoreARepairAndACopy() throws Exception {
    try (Application node = start(source)) {
      for (String id : List.of("whole", "lost", "lost-erased", "expired", "cleaned")) {
        ActorRef diary = Diary.open(node.system().classicSystem(), id);
        for (Diary.Command command :
            List.of(
                new Diary.Write(3),
                new Diary.Write(2),
                new Diary.Save(1),
                new Diary.Delete(id.startsWith("lost") ? 5 : 3))) {
          Diary.ask(diary, command);
        }
      }
      get(new Cleanup(node.system()).eraseDeletedEvents("expired"));
      get(new Cleanup(node.system()).deleteAll("cleaned"));
    }
    assertThat(run(source, "verify").out()).contains("nothing found");

    // A backup may have the events from before a deletion, or a stream's row from before an
    // erasure.
    execute(
        source,
        "DELETE FROM %s.events WHERE persistence_id IN ('lost', 'lost-erased') AND partition_nr = 0 AND seq_nr > 3");
    execute(
        source,
        "UPDATE %s.streams SET deleted_to = 0, properties = '{\"kept\":[[3,1]]}' WHERE persistence_id = 'expired'");
    Tool.Result repaired = run(source, "repair", "--restored", "--apply", "--yes");
    assertThat(repaired.code()).as(repaired.out() + repaired.err()).isEqualTo(ExitCode.FINE);
    assertThat(run(source, "verify").out()).contains("nothing found");
    assertThat(source.run("stream", "show", "lost", "--json").json().get("version").asLong())
        .isEqualTo(5);

    try (Application node = start(target)) {
      get(new CassandraStorage(node.system()).connect());
      Tool.Result copied = source.run("copy", "--to-keyspace", target.keyspace(), "--yes");
      assertThat(copied.code()).as(copied.out() + copied.err()).isEqualTo(ExitCode.FINE);
      assertThat(events(node, "whole")).isEqualTo("[4, 5], in the feed [1, 2, 3, 4, 5]");
      assertThat(events(node, "expired")).isEqualTo("[4, 5], in the feed [4, 5]");
      assertThat(events(node, "cleaned")).isEqualTo("[], in the feed []");
      assertThat(get(queries(node).currentLastSequenceNumberByPersistenceId("lost"))).contains(5L);

      get(new Cleanup(node.system()).eraseDeletedEvents("lost-erased"));
      assertThat(
              execute(
                      target,
                      "SELECT properties FROM %s.streams WHERE persistence_id = 'lost-erased'")
                  .get(0)
                  .getString(0))
          .as("left for the expiry")
          .isEqualTo("{\"kept\":[]}");
      get(new Cleanup(node.system()).deleteAllSnapshots("lost-erased"));
      for (String id : List.of("lost", "lost-erased")) {
        Diary.ask(Diary.open(node.system().classicSystem(), id), new Diary.Write(1));
      }
      assertThat(events(node, "lost")).isEqualTo("[6], in the feed [1, 2, 3, 6]");
      assertThat(events(node, "lost-erased")).isEqualTo("[6], in the feed [6]");
    }
    assertThat(run(target, "verify").out()).contains("nothing found");

    // A recovery does not replay kept events, so they cannot replace a snapshot.
    try (KeyspaceReader reader = source.open()) {
      new Damages(CASSANDRA.session(), reader).changeSnapshot("whole", 5);
    }
    assertThat(run(source, "repair", "--restored", "--apply", "--yes").out())
        .contains("the events up to 3 are deleted and no other snapshot has them");
  }

  private static Application start(Tool tool) {
    return Application.start(
        ConfigFactory.parseString("holdfast.feed.keep-deleted-events = forever")
            .withFallback(CASSANDRA.config()),
        tool.keyspace());
  }

  private static Tool.Result run(Tool tool, String... arguments) {
    return tool.run(
        Stream.concat(Stream.of(arguments), Stream.of("--pause", "1")).toArray(String[]::new));
  }

  private static List<Row> execute(Tool tool, String statement) {
    return CASSANDRA
        .session()
        .execute(String.format(Locale.ROOT, statement, tool.keyspace()))
        .all();
  }

  private static HoldfastReadJournal queries(Application node) {
    return PersistenceQuery.get(node.system())
        .getReadJournalFor(HoldfastReadJournal.class, HoldfastReadJournal.IDENTIFIER);
  }

  /** The sequence numbers that a query of the id finds, and those in the feed. */
  private static String events(Application node, String id) throws Exception {
    List<Long> own =
        get(
            queries(node)
                .currentEventsByPersistenceId(id, 0, Long.MAX_VALUE)
                .map(event -> event.sequenceNr())
                .runWith(Sink.seq(), node.system()));
    List<Long> feed =
        get(
            queries(node)
                .currentEventsBySlices("", 0, 1023, Offset.noOffset())
                .filter(event -> event.persistenceId().equals(id))
                .map(event -> event.sequenceNr())
                .runWith(Sink.seq(), node.system()));
    return "%s, in the feed %s".formatted(List.copyOf(own), new TreeSet<>(feed));
  }
}
