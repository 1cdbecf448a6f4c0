// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static io.holdfast.cli.Application.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.Tool.Result;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.copy.Batches;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.cli.store.Notebook;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.eventstore.subscription.FailurePolicy;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.events.BatchRows;
import io.holdfast.internal.cassandra.events.EventRewrite;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.internal.reserved.SubscriptionInstancesKeys;
import io.holdfast.serialization.CompressingEventSerializer;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.testkit.CassandraExtension;
import io.holdfast.workflows.ProcessManager;
import io.holdfast.workflows.WorkflowEvent;
import io.holdfast.workflows.Workflows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Each test has its own streams and its own secret, and stops its nodes. */
@Tag("slow")
@Tag("cli")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedactTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String PASSWORD = "hünter2-Xq";

  record Opened(String text) {}

  record Seen(String text) {}

  private static final ProcessManager<Seen, Seen> TRIAGE =
      ProcessManager.named("Triage", new Seen(""), Seen.class, (before, after) -> after)
          .from(FeedOffset.beginning())
          .on("Ticket", Opened.class, (step, opened) -> step.record(new Seen(opened.text())));

  private final Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());

  @TempDir private Path folder = Path.of("");

  private Application start() {
    return Application.start(CASSANDRA.config(), tool.keyspace());
  }

  private static EventStore storeOf(Application node) {
    var json = JsonEventSerializer.of(Opened.class, Seen.class, WorkflowEvent.class);
    return EventStore.builder(node.system())
        .serializer(CompressingEventSerializer.of(json))
        .start();
  }

  private String option(String name, String content) throws IOException {
    return "--%s=%s"
        .formatted(name, Files.writeString(Files.createTempFile(folder, name, ""), content));
  }

  private static Result assertCode(int code, Result result) {
    assertThat(result.code()).as(result.toString()).isEqualTo(code);
    return result;
  }

  private List<Row> execute(String cql) {
    return CASSANDRA.session().execute(cql.replace("KS", tool.keyspace())).all();
  }

  /** Reads every cell of the keyspace, without the tool's code. */
  private Set<String> tablesWith(String text) {
    Set<String> found = new TreeSet<>();
    for (Row table :
        execute("SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'KS'")) {
      for (Row row : execute("SELECT * FROM KS." + table.getString(0))) {
        for (int i = 0; i < row.size(); i++) {
          ByteBuffer cell = row.getBytesUnsafe(i);
          if (cell != null && UTF_8.decode(cell.duplicate()).toString().contains(text)) {
            found.add(table.getString(0));
          }
        }
      }
    }
    return found;
  }

  private static DurableSubscription mail(EventStore store, List<Object> sent) throws Exception {
    return get(
        DurableSubscription.named("mail")
            .onFailure(FailurePolicy.parkEvent())
            .filter(FeedFilter.all().eventType("Opened"))
            .from(FeedOffset.beginning())
            .start(
                store,
                item -> {
                  Object payload = item.event().payload();
                  if (payload.toString().contains(PASSWORD)) {
                    return failedFuture(new IllegalStateException("cannot send " + payload));
                  }
                  sent.add(payload);
                  return completedFuture(Done.getInstance());
                })
            .started());
  }

  private void spreadThePassword(Application node) throws Exception {
    EventStore store = storeOf(node);
    mail(store, new CopyOnWriteArrayList<>());
    get(
        DurableSubscription.named("stuck")
            .filter(FeedFilter.all().eventType("Seen"))
            .from(FeedOffset.beginning())
            .onFailure(FailurePolicy.retryForever())
            .start(store, item -> failedFuture(new IllegalStateException(PASSWORD)))
            .started());
    get(Workflows.builder(store).run(TRIAGE).start().subscription("Triage").started());
    NewEvent<?> leak =
        NewEvent.of(new Opened("it is " + PASSWORD))
            .withTags("urgent")
            .withMetadata(EventMetadata.empty().withUserId("ann").with("login", PASSWORD));
    get(
        store.appendBatch(
            AppendBatchInput.of("Ticket|1", List.of(NewEvent.of(new Opened("hello")), leak))));
    // This one is compressed, and its error is cut off within the password.
    get(
        store.append(
            AppendEventInput.of(
                "Ticket|2", new Opened("x".repeat(935) + PASSWORD + "x".repeat(500)))));
    get(
        store.saveSnapshot(
            new StreamSnapshot<>("Ticket|1", "state", 1, 1, 2, new Seen(PASSWORD), null)));
    await()
        .until(() ->
            execute("SELECT * FROM KS.parked_events").size() == 2
                && get(store.readStream("Triage.process|2")).events().size() == 1
                && get(store.readStream("Triage.process|1")).events().size() == 2);
    await()
        .untilAsserted(() ->
            assertThat(tablesWith(PASSWORD))
                .containsExactly(
                    "event_copies",
                    "events",
                    "parked_events",
                    "stream_snapshots",
                    "subscription_instances"));
  }

  private static String history(Application node) throws Exception {
    EventStore store = storeOf(node);
    List<Object> events = new ArrayList<>();
    for (String id : List.of("Ticket|1", "Ticket|2", "Triage.process|1", "Triage.process|2")) {
      events.addAll(get(store.readStream(id)).events());
    }
    get(
        store
            .readAll(FeedFilter.all().eventType("Opened"), FeedOffset.beginning())
            .runForeach(item -> events.add(item.event()), node.system()));
    return events.toString();
  }

  @Test
  void removesAPasswordFromEveryTableAlsoAfterCrashes() throws Exception {
    String secret = option("secret-file", "\ufeff" + PASSWORD + "\r\n");
    String before;
    try (Application node = start()) {
      spreadThePassword(node);
      before = history(node);
      assertThat(assertCode(1, tool.run("redact", secret)).out())
          .contains("event 2 of 'Ticket|1'", "event 1 of 'Triage.process|2'", "add --apply")
          .doesNotContain(PASSWORD);
      assertThat(assertCode(2, tool.run("redact", secret, "--apply", "-y")).err())
          .contains("Stop all nodes");
      assertThat(tablesWith(PASSWORD)).hasSize(5);
    }

    // The answer to a command that was killed.
    execute(
        "INSERT INTO KS.subscription_instances (name, instance, owner, state) VALUES ('mail', %s, now(), '%s') IF NOT EXISTS"
            .formatted(SubscriptionInstancesKeys.FIRST_REQUEST, PASSWORD));

    // Each run cleans the four streams again, and then makes a few more changes.
    Result run = assertCode(3, tool.failingAt("Change 3 ", "redact", secret, "--apply", "-y"));
    for (int runs = 0; run.code() == 3 && runs < 10; runs++) {
      assertThat(run.err()).contains("stays locked");
      run = tool.failingAt("Change 7 ", "redact", secret, "--apply", "-y");
    }
    assertCode(0, run);

    assertThat(tablesWith(PASSWORD.substring(0, 4))).isEmpty();
    assertCode(0, tool.run("verify"));
    try (Application node = start()) {
      assertThat(history(node)).isEqualTo(before.replace(PASSWORD, "***"));
      List<Object> sent = new CopyOnWriteArrayList<>();
      get(mail(storeOf(node), sent).replayParked());
      assertThat(sent).contains(new Opened("it is ***"));
      assertThat(execute("SELECT * FROM KS.parked_events")).isEmpty();
      assertThat(node.append("Ticket|1", 1)).isEqualTo(3);
      get(node.store().deleteStream("Ticket|1", ExpectedVersion.any()));
      assertThat(
              execute(
                  "SELECT * FROM KS.events WHERE persistence_id = 'Ticket|1' AND partition_nr = 0"))
          .isEmpty();
    }
  }

  @Test
  @Tag("essential")
  void removesAKeyAlsoFromByteArraysAndNestedJson() throws Exception {
    String key = "k3y=Zq81";
    try (Application node = start()) {
      for (Object body : List.of(key, key.getBytes(UTF_8), "[\"k3y\\u003dZq81\"]")) {
        get(node.store().append(AppendEventInput.of("Call|1", "Set", Map.of("body", body))));
      }
    }
    String secret = option("secret-file", key);
    assertThat(assertCode(1, tool.run("redact", secret, "--apply", "-y")).out())
        .containsPattern("REMAINS in +event 2 of 'Call\\|1'.*--binary");

    assertCode(0, tool.run("redact", secret, "--binary", "--apply", "-y"));

    assertThat(tablesWith("Zq81")).isEmpty();
    assertThat(tablesWith(ByteString.fromString(key).encodeBase64().utf8String())).isEmpty();
    assertCode(0, tool.run("verify"));
  }

  @Test
  void replacesOneEventAndReportsWhatItCannotChange() throws Exception {
    try (Application node = start()) {
      node.append("Card|1", 9);
      var pin = NewEvent.of("Set", Map.of("pin", 918273645)).withId("e");
      // The batch reaches beyond its partition.
      get(
          node.store()
              .appendBatch(AppendBatchInput.of("Card|1", List.of(NewEvent.of("Set", 1), pin))));
      get(node.store().append(AppendEventInput.of("Card|token-77", "Set", 1)));
      await().until(() -> tablesWith("918273645").contains("event_copies"));
    }
    assertThat(
            assertCode(1, tool.run("redact", option("secret-file", "token-77"), "--apply", "-y"))
                .out())
        .contains("event 1 of 'Card|***'", "commit_log (", "streams (")
        .doesNotContain("token-77");
    assertThat(assertCode(1, tool.run("redact", option("secret-file", "918273645"))).out())
        .contains("--stream and --at");
    assertThat(assertCode(2, replace("12", option("payload", "{}"))).err()).contains("no event 12");
    assertThat(assertCode(2, replace("11", option("payload", "{"))).err())
        .contains("not valid JSON");
    assertThat(assertCode(2, replace("11", option("metadata", "[]"))).err())
        .contains("JSON object");

    BoundStatement late;
    try (KeyspaceReader keyspace = tool.open()) {
      List<BoundStatement> writes = writesOfRun(new RawRows(keyspace), "Card|1", 11, 1, true);
      CASSANDRA.session().execute(writes.get(0));
      late = writes.get(1);
    }
    assertCode(0, replace("11", option("payload", "{\"pin\":0}")));
    CASSANDRA.session().execute(late);
    assertCode(0, replace("11", option("metadata", "{\"userId\":\"bob\"}")));

    assertThat(tablesWith("918273645")).isEmpty();
    assertThat(tool.run("stream", "export", "Card|1", "--from=11").out())
        .contains("\"id\":\"e\"", "bob", "{\"pin\":0}");
    assertCode(0, tool.run("verify"));
  }

  private Result replace(String version, String content) {
    return tool.run("redact", "--stream=Card|1", "--at=" + version, content, "--apply", "-y");
  }

  private static Row row(RawRows rows, String id, long version) throws Exception {
    return get(rows.scan(EventsTable.SCAN_PARTITION, id, 0L, version, version).all()).get(0);
  }

  /** The payload is the run's number. A header with metadata beats others with the same padding. */
  private static List<BoundStatement> writesOfRun(
      RawRows rows, String id, long version, int run, boolean hasMetadata) throws Exception {
    Row row = row(rows, id, version);
    EventRow stored = EventRows.read(id, row).orElseThrow();
    EventData old = ((StreamEvent) stored.content()).data();
    var json = SerializedPayload.json(1, ByteString.fromString(String.valueOf(run)));
    var data = new EventData(old.id(), old.type(), json, hasMetadata ? "{}" : null);
    return EventRewrite.writes(
        CASSANDRA.session().prepare(rows.prepare(EventRewrite.STATEMENT).getQuery()),
        row,
        stored,
        new EventRow(
            id, version, stored.timestampMillis(), "", "", Set.of(), new StreamEvent(data), null),
        BatchRows.epoch(row) + 2L * run);
  }

  @Test
  void aRunThatFindsTheNewContentStillBeatsALateWriteOfTheOldOne() throws Exception {
    Tool own = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (Application node = Application.start(CASSANDRA.config(), own.keyspace())) {
      get(
          node.store()
              .appendBatch(
                  AppendBatchInput.of("Pin|1", List.of(NewEvent.of("Set", "hunter2-secret")))));
    }
    try (KeyspaceReader keyspace = own.open()) {
      RawRows rows = new RawRows(keyspace);
      List<BoundStatement> first = writesOfRun(rows, "Pin|1", 1, 1, false);
      CASSANDRA.session().execute(first.get(0));
      BoundStatement oldContent = writesOfRun(rows, "Pin|1", 1, 2, false).get(0);
      CASSANDRA.session().execute(first.get(1));

      assertCode(0, own.run("redact", option("secret-file", "hunter2-secret"), "--apply", "-y"));
      CASSANDRA.session().execute(oldContent);

      EventRow event = EventRows.read("Pin|1", row(rows, "Pin|1", 1)).orElseThrow();
      assertThat(((StreamEvent) event.content()).data().payload().bytes().utf8String())
          .isEqualTo("1");
    }
  }

  /** Three runs rewrite both events of a batch. Each crashes at one of its six writes, or ends. */
  @Test
  void eventsStayIntactWhereverRunsCrashAndWheneverTheirLastWritesArrive() throws Exception {
    int crashPoints = 7 * 7 * 7;
    int cases = crashPoints * 4; // The order of late writes, and whose header wins a tie.
    // These runs leave outdated copies, which the other tests would find.
    Tool own = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (Application node = Application.start(CASSANDRA.config(), own.keyspace())) {
      for (int i = 0; i < cases; i++) {
        get(
            node.store()
                .appendBatch(
                    AppendBatchInput.of(
                        "Crash|" + i, List.of(NewEvent.of("Set", 0), NewEvent.of("Set", 0)))));
      }
    }
    try (KeyspaceReader keyspace = own.open()) {
      RawRows rows = new RawRows(keyspace);
      for (int i = 0; i < cases; i++) {
        String id = "Crash|" + i;
        int[] crashAt = {i % 7, i / 7 % 7, i / 49 % 7};
        int variant = i / crashPoints;
        List<BoundStatement> late = new ArrayList<>();
        for (int run = 1; run <= 3; run++) {
          boolean hasMetadata = run % 2 == variant % 2;
          List<BoundStatement> writes = new ArrayList<>(writesOfRun(rows, id, 1, run, hasMetadata));
          writes.addAll(writesOfRun(rows, id, 2, run, hasMetadata));
          writes.subList(0, crashAt[run - 1]).forEach(CASSANDRA.session()::execute);
          late.addAll(
              variant < 2 ? 0 : late.size(),
              writes.stream().skip(crashAt[run - 1]).limit(1).toList());
        }
        for (BoundStatement write : late) {
          CASSANDRA.session().execute(write);
          long version = write.getLong("seq_nr");
          EventRow intact = EventRows.read(id, row(rows, id, version)).orElseThrow();
          if (crashAt[2] >= 3 * version - 1) {
            assertThat(((StreamEvent) intact.content()).data().payload().bytes().utf8String())
                .as(id)
                .isEqualTo("3");
          }
        }
      }
    }
  }

  @Test
  void removesRowsThatNoReaderSees() throws Exception {
    try (Application node = start()) {
      get(node.store().append(AppendEventInput.of("Left|1", "Set", "left-over")));
      node.append("Left|1", 1);
    }
    // A deletion and a takeover were interrupted, and the previous owner's write came late.
    try (KeyspaceReader keyspace = tool.open();
        LocalNode node = LocalNode.start(keyspace)) {
      StreamOwnership row = node.reads().owner("Left|1").orElseThrow();
      execute(
          "UPDATE KS.streams SET owner = %s, epoch = %s, head = 2, deleted_to = 1 WHERE persistence_id = 'Left|1' IF EXISTS"
              .formatted(row.owner(), row.epoch() + 2));
      var json = SerializedPayload.json(1, ByteString.fromString("\"left-over\""));
      var content = new StreamEvent(new EventData("late", "Set", json, null));
      var late = List.of(new EventRow("Left|1", 3, 1, "", "", Set.of(), content, null));
      get(node.storage().insert(Batches.of(late, 2, 1).get(0), 3, row.epoch(), row.owner(), 0));
    }

    Result run = tool.run("redact", option("secret-file", "left-over"), "--apply", "-y");

    assertThat(assertCode(0, run).out()).contains("event 1 of", "event 3 of");
    assertThat(tablesWith("left-over")).isEmpty();
    assertThat(
            execute("SELECT * FROM KS.events WHERE persistence_id = 'Left|1' AND partition_nr = 0"))
        .hasSize(1);
    assertCode(0, tool.run("verify"));
  }

  @Test
  void rewritesTheEventsAndSnapshotsOfAnActor() throws Exception {
    String key = "api-key-31";
    String page = "p".repeat((64 << 10) - 4); // The key spans two chunks.
    try (Application node = start()) {
      ActorRef notebook = Notebook.open(node.system().classicSystem());
      for (Object command : List.of(page + key, Notebook.COMPACT, "a", key, "b")) {
        Notebook.ask(notebook, command);
      }
    }
    String secret = option("secret-file", key);
    assertThat(assertCode(1, tool.run("redact", secret, "--apply", "-y")).out())
        .contains("snapshot 1 of", "event 3 of", "--binary");

    assertCode(0, tool.run("redact", secret, "--binary", "--apply", "-y"));

    assertThat(tablesWith("key-31")).isEmpty();
    assertCode(0, tool.run("verify"));
    try (Application node = start()) {
      assertThat(Notebook.ask(Notebook.open(node.system().classicSystem()), "c"))
          .isEqualTo(page + "**********a**********bc");
    }
  }
}
