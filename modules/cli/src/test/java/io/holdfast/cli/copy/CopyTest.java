// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.copy;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.Application;
import io.holdfast.cli.Application.Total;
import io.holdfast.cli.Diary;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.verify.Damages;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.SnapshotStorage;
import io.holdfast.internal.cassandra.SubjectKeyStorage;
import io.holdfast.internal.cassandra.snapshots.SnapshotCriteria;
import io.holdfast.internal.cassandra.snapshots.StoredSnapshot;
import io.holdfast.internal.reserved.ReservedSubjects;
import io.holdfast.internal.serialization.ErasureLog;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectKeyStore;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.state.javadsl.GetObjectResult;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Copies a keyspace to one with smaller partitions, while nodes run on both. */
@Tag("slow")
class CopyTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Tool source = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
  private final Tool target = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  @Test
  void copiesStreamsAndActorsAsTheyAre() throws Exception {
    try (Application original = Application.start(CASSANDRA.config(), source.keyspace());
        Application copy = Application.start(CASSANDRA.config(), target.keyspace(), 7)) {
      fill(original);
      copy.append("Taken", 1);
      ActorRef forgetful = Diary.open(original.system().classicSystem(), "forgetful");
      Diary.ask(forgetful, new Diary.Write(2));
      Diary.ask(forgetful, new Diary.Save(10));

      Tool.Result first = copy();
      assertThat(first.code()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(first.json().get("problems"))
          .hasSize(1)
          .allSatisfy(problem -> assertThat(problem.asText()).contains("has other events"));
      assertThat(first.json().at("/problems/Taken").isMissingNode()).isFalse();
      assertThat(first.json().get("snapshots").asInt()).isEqualTo(2);
      assertThat(latestSnapshot("forgetful")).isPresent();
      for (String id :
          List.of("Long", "Truncated", "Deleted", "Closed", "Rich", "Left", "Right", "Empty")) {
        assertSame(id, original, copy);
      }
      assertThat(get(copy.store().readStream("Left")).events())
          .extracting(event -> event.transactionId() != null)
          .containsExactly(false, true, true, true, false, true);
      assertThat(get(copy.store().getStreamVersion("Taken"))).isEqualTo(1);

      original.append("Long", 4);
      original.append("New", 2);
      original.append("Truncated", 3);
      get(original.store().deleteStream("Truncated", ExpectedVersion.any()));
      get(
          new SnapshotStorage(original.system(), "holdfast", Patience.LIMIT)
              .delete("forgetful", SnapshotCriteria.between(0, Long.MAX_VALUE)));
      JsonNode rest = copy().json();
      assertThat(rest.get("events").asInt()).isEqualTo(6);
      assertThat(rest.get("snapshots").asInt()).isZero();
      assertSame("Long", original, copy);
      assertSame("New", original, copy);
      assertSame("Truncated", original, copy);
      assertThat(latestSnapshot("forgetful")).isEmpty();

      // The actor recovers from the snapshot and the events after it.
      ActorRef diary = Diary.open(copy.system().classicSystem(), "diary");
      assertThat(Diary.ask(diary, new Diary.Write(1))).isEqualTo(12);
    }
    assertThat(target.run("verify").out()).contains("nothing found");
  }

  @Test
  @Tag("cli")
  void copiesKeysAndLogsWhatAnEarlierCopyHasOnlyStoredButCopiesNothingChanged() throws Exception {
    try (Application original = Application.start(CASSANDRA.config(), source.keyspace());
        Application copy = Application.start(CASSANDRA.config(), target.keyspace())) {
      original.append("Order|1", 2);
      get(new CassandraStorage(copy.system()).connect());
      SubjectKeyStore keys = new SubjectKeyStorage(original.system(), "holdfast");
      SubjectKeyStore copies = new SubjectKeyStorage(copy.system(), "holdfast");
      StoredKey ann = get(keys.create(key("ann", 1)));
      get(keys.create(key("bob", 1)));
      get(new ErasureLog(keys).erase("bob"));
      // Each keyspace that was used has one; it belongs to no event.
      get(keys.create(key(ReservedSubjects.MASTER_KEY_CHECK, 1)));
      get(copies.create(key(ReservedSubjects.MASTER_KEY_CHECK, 2)));
      assertThat(copy().code()).isEqualTo(ExitCode.FINE);
      assertThat(get(copies.read("ann"))).contains(ann);
      assertThat(get(new ErasureLog(copies).find("bob"))).isPresent();
      assertThat(get(new ErasureLog(copies).last())).isEqualTo(1);
      assertThat(get(copies.read("bob")))
          .hasValueSatisfying(bob -> assertThat(bob.isErased()).isTrue());

      try (KeyspaceReader reader = target.open()) {
        new Damages(CASSANDRA.session(), reader).forgetLogged("Order|1", 1);
      }
      assertThat(copy().code()).isEqualTo(ExitCode.FINE);
      copy.assertWhole(List.of("Order|1")); // reads the feed first

      // A copy of changed bytes would get checksums that match them.
      original.append("Changed", 1);
      ActorRef diary = Diary.open(original.system().classicSystem(), "diary");
      Diary.ask(diary, new Diary.Write(1));
      Diary.ask(diary, new Diary.Save(10));
      try (KeyspaceReader reader = source.open()) {
        Damages damages = new Damages(CASSANDRA.session(), reader);
        damages.changeEvent("Changed", 0, 1, "json = '900'");
        damages.changeSnapshot("diary", 1);
      }
      get(keys.create(key("eve", 1)));
      get(copies.create(key("eve", 2)));
      get(keys.erase("ann"));
      Tool.Result refused = copy();
      assertThat(refused.code()).isEqualTo(ExitCode.NEGATIVE);
      JsonNode problems = refused.json().get("problems");
      assertThat(problems).hasSize(3);
      assertThat(problems.path("Changed").asText()).contains("was changed");
      assertThat(problems.path("diary").asText()).contains("was changed");
      assertThat(problems.path("subject eve").asText()).contains("another key");
      assertThat(get(copy.store().getStreamVersion("Changed"))).isZero();
      assertThat(latestSnapshot("diary")).isEmpty();
      assertThat(get(copies.read("ann")))
          .hasValueSatisfying(erased -> {
            assertThat(erased.isErased()).isTrue();
            assertThat(erased.encrypted().isEmpty()).isTrue();
          });
    }
  }

  @Test
  @Tag("cli")
  void copiesDurableStatesAtTheirRevisions() throws Exception {
    try (Application original = Application.start(CASSANDRA.config(), source.keyspace());
        Application copy = Application.start(CASSANDRA.config(), target.keyspace())) {
      get(copy.store().ready());
      var states = original.states();
      var copies = copy.states();
      for (int revision = 1; revision <= 3; revision++) {
        get(states.upsertObject("cart", revision, "items: " + revision, "carts"));
      }
      get(states.upsertObject("gone", 1, "items: 1", "carts"));
      assertThat(copy().code()).isEqualTo(ExitCode.FINE);
      assertThat(get(copies.getObject("cart")))
          .isEqualTo(new GetObjectResult<>(Optional.of("items: 3"), 3));

      get(states.upsertObject("cart", 4, "items: 4", "carts"));
      get(states.upsertObject("cart", 5, "items: 5", "carts"));
      get(states.deleteObject("gone", 2));
      get(states.upsertObject("brief", 1, "items: 1", "carts"));
      get(states.deleteObject("brief", 2));
      assertThat(copy().json().path("states").asInt()).isEqualTo(3);
      String select = "SELECT JSON revision, stored_at, deleted, tag, payload FROM durable_states";
      assertThat(rows(target, select)).hasSize(3).isEqualTo(rows(source, select));

      get(copies.upsertObject("cart", 6, "of the copy", "carts"));
      get(states.upsertObject("cart", 6, "of the original", "carts"));
      Tool.Result refused = copy();
      assertThat(refused.code()).isEqualTo(ExitCode.NEGATIVE);
      assertThat(refused.json().get("problems").fieldNames())
          .toIterable()
          .containsExactly("durable state cart");
      assertThat(get(copies.getObject("cart")).value()).contains("of the copy");
    }
    assertThat(target.run("verify").out()).contains("nothing found");
  }

  /** A process keeps the payload of a waiting event in a snapshot of its stream. */
  @Test
  @Tag("cli")
  void copiesTheSnapshotsOfStreamsAndTheKindsOfTheirCuts() throws Exception {
    try (Application original = Application.start(CASSANDRA.config(), source.keyspace());
        Application copy = Application.start(CASSANDRA.config(), target.keyspace())) {
      get(copy.store().ready());
      for (String id : List.of("Truncated", "Limited", "Deleted", "Process")) {
        original.append(id, 4);
      }
      get(original.store().truncateStream("Truncated", 3));
      get(original.store().setStreamMetadata("Limited", StreamMetadata.none().withMaxCount(2)));
      get(original.store().deleteStream("Deleted", ExpectedVersion.any()));
      var snapshot = new StreamSnapshot<>("Process", "input-7", 1, 1, 4, new Total(700), null);
      get(original.store().saveSnapshot(snapshot));
      assertThat(copy().code()).isEqualTo(ExitCode.FINE);

      String select =
          "SELECT JSON deleted_to, truncated_to, limits_revision, properties FROM streams";
      assertThat(rows(target, select)).isEqualTo(rows(source, select));
      StreamInfo process = get(copy.store().getStreamInfo("Process"));
      assertThat(get(copy.store().readSnapshot(process, "input-7", 1)))
          .hasValueSatisfying(
              found -> assertThat((Object) found.state()).isEqualTo(new Total(700)));
    }
  }

  private static List<String> rows(Tool keyspace, String select) {
    return CASSANDRA
        .session()
        .execute(select.replace("FROM ", "FROM " + keyspace.keyspace() + "."))
        .map(row -> row.getString(0))
        .all();
  }

  private static StoredKey key(String subject, long createdAtMillis) {
    return new StoredKey(
        subject,
        ByteString.fromString("key of " + subject),
        Instant.ofEpochMilli(createdAtMillis),
        null);
  }

  private Optional<StoredSnapshot> latestSnapshot(String id) throws Exception {
    try (KeyspaceReader reader = target.open()) {
      return get(reader.readLatestSnapshot(id));
    }
  }

  private Tool.Result copy() {
    return source.run("copy", "--to-keyspace", target.keyspace(), "--yes", "--json");
  }

  private static void fill(Application node) throws Exception {
    for (int i = 0; i < 12; i++) {
      node.append("Long", 1 + i % 5);
      node.append("Truncated", 4);
    }
    get(node.store().truncateStream("Truncated", 40));
    node.append("Deleted", 4);
    get(node.store().deleteStream("Deleted", ExpectedVersion.any()));
    node.append("Closed", 2);
    get(node.store().setStreamMetadata("Closed", StreamMetadata.none().withMaxCount(5)));
    get(node.store().closeStream("Closed", ExpectedVersion.any()));
    get(
        node.store()
            .append(
                AppendEventInput.of(
                    "Rich",
                    NewEvent.of("Placed", Map.of("price", 1.50, "buyer", "Zo\u00eb"))
                        .withId("e1")
                        .withTags("gift", "new")
                        .withMetadata(EventMetadata.empty().withUserId("u1").with("source", 7)))));
    get(node.store().setStreamMetadata("Empty", StreamMetadata.none().withMaxCount(5)));
    node.append("Left", 1);
    appendTogether(node, 2);
    appendTogether(node, 1);
    node.append("Left", 1);
    // The last batch of both streams.
    appendTogether(node, 1);
    node.append("Taken", 2);
    ActorSystem system = node.system().classicSystem();
    ActorRef diary = Diary.open(system, "diary");
    Diary.ask(diary, new Diary.Write(5));
    Diary.ask(diary, new Diary.Fail());
    Diary.ask(diary, new Diary.Write(3));
    Diary.ask(diary, new Diary.Save(100_000));
    Diary.ask(diary, new Diary.Delete(7));
    Diary.ask(diary, new Diary.Write(2));
    // Rejected events at both ends; more at the beginning than a batch of the target holds.
    ActorRef rejected = Diary.open(system, "rejected");
    for (int i = 0; i < 8; i++) {
      Diary.ask(rejected, new Diary.Fail());
    }
    Diary.ask(rejected, new Diary.Write(1));
    Diary.ask(rejected, new Diary.Fail());
  }

  private static void appendTogether(Application node, int events) throws Exception {
    List<NewEvent<String>> all = Collections.nCopies(events, NewEvent.of("Moved", "one"));
    get(
        node.store()
            .appendAll(
                AppendToStreams.of(
                    AppendBatchInput.of("Left", all), AppendBatchInput.of("Right", all))));
  }

  private static void assertSame(String id, Application original, Application copy)
      throws Exception {
    assertThat(get(copy.store().readStream(id))).isEqualTo(get(original.store().readStream(id)));
    assertThat(get(copy.store().getStreamInfo(id)))
        .isEqualTo(get(original.store().getStreamInfo(id)));
  }
}
