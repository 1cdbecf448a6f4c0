// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import static io.holdfast.cli.importing.Account.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.importing.Account.Add;
import io.holdfast.cli.importing.Account.Delete;
import io.holdfast.cli.importing.Account.Read;
import io.holdfast.cli.importing.Account.Save;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.serialization.BinaryEventSerializer;
import io.holdfast.serialization.CompositeEventSerializer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.Upcaster;
import io.holdfast.test.Patience;
import io.holdfast.test.Postgres;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.EventAdapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Reads the blocks of {@code docs/guide/moving-out.md}, and runs them with the real plugins. */
@Tag("slow")
@Tag("cli")
class MovingOutGuideTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Path PAGE = Path.of("../../docs/guide/moving-out.md");
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String SNAPSHOT_ONLY = "snapshot-only";
  private static final List<String> IDS =
      List.of("Account|long", "pruned", "emptied", "forgotten", "gap", SNAPSHOT_ONLY);

  /** Stops the copy of {@code Account|long} in its second batch. */
  private static final String INTERRUPTION = "refused-amount = 1150";

  private static Config settings;
  private static Application holdfast;
  private static Map<String, String> states;
  private static List<String> tagged;

  @TempDir Path folder;

  @BeforeAll
  static void fillHoldfast() throws Exception {
    settings = settings();
    holdfast = Application.start(settings, keyspace());
    ActorSystem system = holdfast.system().classicSystem();
    run(system, "Account|long", add(1001, 120, true), new Save(), add(1, 3, false));
    run(system, "Account|long", add(1121, 40, true));
    // The deleted events would fill three partitions of the Cassandra plugin.
    run(system, "pruned", add(1, 310, true), new Save(), new Delete(305), add(1, 2, false));
    run(system, "emptied", add(1, 4, true), new Save(), new Delete(4));
    run(system, "forgotten", add(1, 3, false), new Delete(3));
    run(system, "gap", add(1, 1, true), add(-1, 1, true), add(3, 1, true));
    run(system, SNAPSHOT_ONLY, new Save());
    states = recover(system);
    assertThat(states)
        .containsEntry("emptied", "+1+2+3+4 at 4")
        .containsEntry("forgotten", " at 3")
        .containsEntry("gap", "+1+3 at 3");
    tagged = new ArrayList<>(byTag(system, "holdfast.query"));
    // The feed keeps the deleted events, but the copy must not bring them back.
    assertThat(tagged.removeIf(event -> event.matches("emptied .*|pruned (?!30[6-9]|310).*")))
        .isTrue();
    assertThat(tagged).hasSize(160 + 5 + 2);

    holdfast.append("Order|17", 3);
    Patience.get(holdfast.store().truncateStream("Order|17", 2));
    holdfast.append("Order|18", 1);
    holdfast.append("Order|deleted", 1);
    Patience.get(holdfast.store().deleteStream("Order|deleted", ExpectedVersion.any()));
  }

  @AfterAll
  static void stopHoldfast() {
    holdfast.close();
  }

  @Test
  void actorsGoBackToTheCassandraPlugin() throws Exception {
    Config target = with(block("hocon", 0), settings);
    assertThat(MoveOut.run(with(INTERRUPTION, target), List.of()))
        .containsExactly("Account|long", "gap");
    assertThat(
            CASSANDRA
                .session()
                .execute(
                    "SELECT sequence_nr FROM %s_out.messages WHERE persistence_id = 'Account|long' AND partition_nr IN (0, 1)"
                        .formatted(keyspace())))
        .hasSize(100);

    String gaps = "pekko.persistence.cassandra.query.gap-free-sequence-numbers = off";
    assertThat(PAGE).content(UTF_8).contains(gaps);
    target = with(gaps, target);
    assertThat(MoveOut.run(target, IDS)).isEmpty();
    assertThat(
            CASSANDRA
                .session()
                .execute("SELECT persistence_id FROM %s_out.snapshots".formatted(keyspace()))
                .map(row -> row.getString(0)))
        .contains(SNAPSHOT_ONLY);
    assertActorsGoOn(target, "pekko.persistence.cassandra.query");
  }

  @Test
  @EnabledIf("io.holdfast.test.Postgres#canTest")
  void actorsGoOnToPostgres() throws Exception {
    try (Postgres postgres = new Postgres();
        var connection = DriverManager.getConnection(postgres.url());
        var sql = connection.createStatement();
        var schema =
            ClassLoader.getSystemResourceAsStream("schema/postgres/postgres-create-schema.sql")) {
      for (String statement : new String(schema.readAllBytes(), UTF_8).split(";", -1)) {
        sql.execute(statement);
      }
      Config target =
          with(block("hocon", 1) + "DATABASE_URL = \"" + postgres.url() + '"', settings);

      // The first run also stops between a placeholder and its deletion.
      sql.execute(
          "ALTER TABLE event_journal ADD CONSTRAINT stop CHECK (NOT deleted OR sequence_number <> 305)");
      assertThat(MoveOut.run(with(INTERRUPTION, target), List.of()))
          .containsExactly("Account|long", "pruned");
      sql.execute("ALTER TABLE event_journal DROP CONSTRAINT stop");

      assertThat(runCommand(target))
          .contains("pruned: 7 events up to 312, snapshot at 310", "Order|17: skipped")
          .doesNotContain(SNAPSHOT_ONLY);
      assertActorsGoOn(target, "jdbc-read-journal");

      // One id is now ahead of Holdfast, and the other has the right numbers, but has lost an
      // event.
      sql.execute(
          "DELETE FROM event_journal WHERE persistence_id = 'pruned' AND sequence_number IN (307, 313)");
      assertThat(MoveOut.run(target, List.of("emptied", "pruned"))).hasSize(2);
    }
  }

  @Test
  void refusesHoldfastAsTheTarget() {
    assertThatThrownBy(() -> MoveOut.run(holdfast.system().settings().config(), List.of()))
        .hasMessageContaining("to the new plugins");
  }

  @Test
  void exportsAllStreamsAsStored() throws Exception {
    Path files = folder.resolve("all-streams");
    Map<String, String> values =
        Map.of(
            "''",
            "",
            "all-streams",
            files.toString(),
            "application.conf",
            write(settings).toString());
    Tool.Result export =
        Tool.confirming(
            Arrays.stream(block("sh", 1).strip().split(" ", -1))
                .skip(1)
                .map(word -> values.getOrDefault(word, word))
                .toList());
    assertThat(export.code()).as(export.err()).isZero();
    assertThat(events(Files.readString(files.resolve("events-000001.jsonl"))))
        .containsExactlyInAnyOrder("Order|17 one", "Order|17 one", "Order|18 one");
  }

  @Test
  void exportsAllStreams() throws Exception {
    assertThat(events(export(holdfast.store(), holdfast)))
        .containsExactlyInAnyOrder("Order|17 one", "Order|17 one", "Order|18 one");
  }

  record Posted(BigDecimal amount) {}

  @Test
  void anImportDoesNotUpcastTheExportAgain() throws Exception {
    Upcaster toCents =
        euros ->
            List.of(
                euros.next(
                    euros.object().put("amount", 100 * euros.payload().get("amount").asLong())));
    EventSerializer json =
        JsonEventSerializer.lossless()
            .register("Posted", Posted.class, 2)
            .upcaster("Posted", 1, Set.of(), toCents)
            .upcaster("WithoutClass", 1, Set.of("WithoutClass"), toCents)
            .build();
    EventSerializer binary =
        BinaryEventSerializer.builder("text/plain")
            .register(
                "Noted",
                String.class,
                text -> text.getBytes(UTF_8),
                bytes -> new String(bytes, UTF_8))
            .build();
    Tool tool = new Tool(CASSANDRA.contactPoint(), CASSANDRA.newKeyspaceName());
    try (Application node = Application.start(CASSANDRA.config(), tool.keyspace())) {
      EventStore store =
          EventStore.builder(node.system())
              .serializer(CompositeEventSerializer.of(json).with("text/plain", binary))
              .start();
      Map<String, Integer> fiveEuros = Map.of("amount", 5);
      Patience.get(node.store().append(AppendEventInput.of("Account|1", "Posted", fiveEuros)));
      Patience.get(
          node.store().append(AppendEventInput.of("Account|1", "WithoutClass", fiveEuros)));
      Patience.get(
          store.append(AppendEventInput.of("Account|1", new Posted(new BigDecimal("12.50")))));
      Patience.get(store.append(AppendEventInput.of("Account|1", "thanks")));

      String renamed = export(store, node).replace("\"Account|", "\"Ledger|");
      Path file = Files.writeString(folder.resolve("renamed.jsonl"), renamed);
      Tool.Result imported = tool.run("stream", "import", file.toString(), "--yes");

      assertThat(imported.code()).as(imported.err()).isZero();
      assertThat(Patience.get(store.readStream("Ledger|1")).events())
          .map(event -> event.payload().toString())
          .containsExactly(
              "Posted[amount=500]", "{\"amount\":500}", "Posted[amount=12.50]", "thanks");
    }
  }

  /** Runs the page's {@code Export}. */
  private String export(EventStore store, Application node) throws Exception {
    Release.compile(
        Files.writeString(folder.resolve("Export.java"), block("java", 0)), CLASS_PATH, folder);
    StringWriter out = new StringWriter();
    try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      var all =
          loader
              .loadClass("Export")
              .getMethod(
                  "all",
                  EventStore.class,
                  org.apache.pekko.actor.typed.ActorSystem.class,
                  Writer.class);
      Patience.get((CompletionStage<?>) all.invoke(null, store, node.system(), out));
    }
    return out.toString();
  }

  private static void assertActorsGoOn(Config target, String queries) throws Exception {
    ActorSystem system = ActorSystem.create("moved", target);
    try {
      // Tags come first: a recovery would repair the Cassandra plugin's views.
      await().untilAsserted(() -> assertThat(byTag(system, queries)).isEqualTo(tagged));
      assertThat(
              Patience.get(
                  PersistenceQuery.get(system)
                      .getReadJournalFor(CurrentPersistenceIdsQuery.class, queries)
                      .currentPersistenceIds()
                      .runWith(Sink.seq(), system)))
          .contains("Account|long", "pruned")
          .doesNotContain("Order|17", "Order|18");
      assertThat(recover(system)).isEqualTo(states);

      List<String> more = new ArrayList<>(tagged);
      for (String id : IDS) {
        String[] before = states.get(id).split(" at ", -1);
        long next = Long.parseLong(before[1]) + 1;
        run(system, id, add(7, 1, true));
        assertThat(run(system, id, new Read())).as(id).isEqualTo(before[0] + "+7 at " + next);
        more.add(id + " " + next + " 7");
      }
      await()
          .untilAsserted(
              () -> assertThat(byTag(system, queries)).containsExactlyInAnyOrderElementsOf(more));
    } finally {
      PeerSystems.stop(system);
    }
  }

  /** Runs the page's command in a shell, on a copy of the file that the page links to. */
  private String runCommand(Config target) throws Exception {
    String link =
        Pattern.compile("\\((\\S+/MoveOut\\.java)\\)")
            .matcher(Files.readString(PAGE))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    Path ofPackage = Files.createDirectories(folder.resolve("io/holdfast/cli/importing"));
    Files.copy(PAGE.resolveSibling(link), ofPackage.resolve("MoveOut.java"));
    Path output = folder.resolve("output");
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "exec " + block("sh", 0))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    Map<String, String> environment = shell.environment();
    environment.put("APP_CLASS_PATH", write(target).getParent() + File.pathSeparator + CLASS_PATH);
    environment.put("PATH", Path.of(System.getProperty("java.home"), "bin").toString());
    environment.put("JDK_JAVA_OPTIONS", "-Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    Process process = shell.start();
    try {
      assertThat(process.waitFor(Patience.WHOLE_JOB.toSeconds(), TimeUnit.SECONDS)).isTrue();
      String printed = Files.readString(output);
      assertThat(process.exitValue()).as(printed).isZero();
      return printed;
    } finally {
      process.destroyForcibly();
    }
  }

  private Path write(Config config) throws IOException {
    return Files.writeString(
        Files.createDirectories(folder.resolve("conf")).resolve("application.conf"),
        config.root().render(ConfigRenderOptions.concise()));
  }

  private static String block(String language, int index) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(PAGE))
        .results()
        .toList()
        .get(index)
        .group(1);
  }

  private static Config with(String changes, Config config) {
    return ConfigFactory.load(ConfigFactory.parseString(changes).withFallback(config));
  }

  private static String keyspace() {
    return settings.getString("holdfast.cassandra.keyspace");
  }

  private static Add add(int first, int count, boolean hasTag) {
    return new Add(IntStream.range(first, first + count).boxed().toList(), hasTag);
  }

  /** Recovers an actor, sends it the commands, and stops it. */
  private static String run(ActorSystem system, String id, Object... commands) throws Exception {
    ActorRef account = Account.open(system, id, SnapshotSelectionCriteria.latest());
    String answer = ask(account, commands);
    Patience.get(Patterns.gracefulStop(account, Patience.LIMIT));
    return answer;
  }

  private static Map<String, String> recover(ActorSystem system) throws Exception {
    Map<String, String> recovered = new HashMap<>();
    for (String id : IDS) {
      recovered.put(id, run(system, id, new Read()));
    }
    return recovered;
  }

  private static List<String> byTag(ActorSystem system, String queries) throws Exception {
    var events =
        PersistenceQuery.get(system)
            .getReadJournalFor(CurrentEventsByTagQuery.class, queries)
            .currentEventsByTag(Account.TAG, Offset.noOffset())
            .map(event -> event.persistenceId() + " " + event.sequenceNr() + " " + event.event());
    return Patience.get(events.runWith(Sink.seq(), system)).stream().sorted().toList();
  }

  private static List<String> events(String lines) throws IOException {
    List<String> events = new ArrayList<>();
    for (String line : lines.lines().toList()) {
      JsonNode event = new ObjectMapper().readTree(line);
      events.add(event.get("subject").asText() + " " + event.get("data").asText());
    }
    return events;
  }

  /** The application's own settings, and timeouts for a busy machine. */
  private static Config settings() {
    return ConfigFactory.parseString(
            """
            refused-amount = -1
            patient { circuit-breaker.call-timeout = 150 s }
            adapted = ${patient} {
              recovery-event-timeout = 180 s
              event-adapters.cents = "%2$s"
              event-adapter-bindings { "java.lang.Integer" = cents }
            }
            tables { keyspace = "%1$s_out", keyspace-autocreate = on, tables-autocreate = on }
            holdfast {
              cassandra { keyspace = "%1$s", partition-size = 1000, connect.timeout = 60 s }
              journal = ${adapted} { max-batch-size = 1000 }
              snapshot-store = ${patient}
              feed.keep-deleted-events = forever # the default, which Application changes
            }
            jdbc-journal = ${adapted}
            jdbc-snapshot-store = ${patient}
            jdbc-read-journal.journal-sequence-retrieval { query-delay = 100 ms, ask-timeout = 60 s }
            pekko-persistence-jdbc.shared-databases.slick.db { numThreads = 2, minConnections = 2, maxConnections = 2 }
            pekko.persistence.cassandra {
              journal = ${adapted} ${tables} { target-partition-size = 100 }
              snapshot = ${patient} ${tables}
              query.events-by-persistence-id-gap-timeout = 200 ms
              events-by-tag { tag-write-timeout = 150 s, eventual-consistency-delay = 200 ms, first-time-bucket = "%4$s" }
            }
            pekko.actor {
              serializers.amounts = "%3$s"
              serialization-bindings { "java.lang.Integer" = amounts }
            }
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            datastax-java-driver {
              basic.request.timeout = 60 s
              profiles.holdfast.basic.request.timeout = 60 s
              advanced {
                connection { connect-timeout = 60 s, init-query-timeout = 60 s }
                control-connection.timeout = 60 s
                metadata.schema.debouncer.window = 10 ms
                netty { io-group.shutdown.quiet-period = 0, admin-group.shutdown.quiet-period = 0 }
              }
            }
            """
                .formatted(
                    CASSANDRA.newKeyspaceName(),
                    Cents.class.getName(),
                    Amounts.class.getName(),
                    DateTimeFormatter.ofPattern("uuuuMMdd'T'HH:mm", Locale.ROOT)
                        .format(LocalDateTime.now(ZoneOffset.UTC).minusHours(1))))
        .withFallback(CASSANDRA.config())
        .resolve();
  }

  /** Adapts events without tags. A state is wrong if a copy adapts twice, or loses the manifest. */
  public static final class Cents implements EventAdapter {
    @Override
    public String manifest(Object event) {
      return "cents";
    }

    @Override
    public Object toJournal(Object event) {
      return (Integer) event * 100;
    }

    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.single(manifest.equals("cents") ? (Integer) event / 100 : event);
    }
  }

  /** A serializer that fails to write one amount. */
  public static final class Amounts extends SerializerWithStringManifest {
    private final int refused;

    public Amounts(ExtendedActorSystem system) {
      refused = system.settings().config().getInt("refused-amount");
    }

    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public String manifest(Object amount) {
      return "amount";
    }

    @Override
    public byte[] toBinary(Object amount) {
      if (amount.equals(refused)) {
        throw new IllegalArgumentException("the test refuses " + amount);
      }
      return amount.toString().getBytes(UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return Integer.valueOf(new String(bytes, UTF_8));
    }
  }
}
