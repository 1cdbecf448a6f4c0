// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.cql.Row;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.cli.restore.LiveCopy;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.ErasedPayload;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keyspaces as earlier builds left them after {@link #keepsTheKeyspaceOfThisBuild}. Each file is
 * named {@code VERSION-COMMIT.cql}, and never changes. {@link KeptSituationsTest} has the records
 * that need a keyspace of their own. To keep all keyspaces of the build at hand:
 *
 * <pre>
 * mvn -B test -Pquick -pl modules/cli -am -Dtest='Kept*Test#keepsThe*' -Dholdfast.test.keep=COMMIT
 * </pre>
 */
class KeptKeyspacesTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Path KEPT = Path.of("src/test/resources/kept");

  private final String keyspace = CASSANDRA.newKeyspaceName();

  @TempDir private Path folder = Path.of("");

  static List<String> kept() throws IOException {
    try (Stream<Path> files = Files.list(KEPT)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> String.valueOf(file.getFileName()))
          .sorted()
          .toList();
    }
  }

  private static List<String> keptBy(Stream<Release> releases) throws IOException {
    List<String> endings = releases.map(release -> "-" + release.commit() + ".cql").toList();
    return kept().stream().filter(file -> endings.stream().anyMatch(file::endsWith)).toList();
  }

  static List<String> keptByReleases() throws IOException {
    return keptBy(Stream.concat(Stream.of(new Release("7e87b16")), Release.RECENT.stream()));
  }

  static List<String> keptBetweenReleases() throws IOException {
    List<String> released = keptByReleases();
    return kept().stream().filter(file -> !released.contains(file)).toList();
  }

  static List<String> keptWithBookings() throws IOException {
    return keptSince("186bd455");
  }

  static List<String> keptWithIncidents() throws IOException {
    return keptSince("a2bd545d");
  }

  static List<String> keptWithLosses() throws IOException {
    return keptSince("667276215");
  }

  private static List<String> keptSince(String commit) throws IOException {
    return keptBy(Release.RECENT.stream().dropWhile(release -> !release.commit().equals(commit)));
  }

  private static int versionOf(String file) {
    return Integer.parseInt(file.substring(0, file.indexOf('-')));
  }

  private Tool load(String file) throws IOException {
    KeptKeyspace.load(CASSANDRA.session(), keyspace, KEPT.resolve(file));
    return new Tool(CASSANDRA.contactPoint(), keyspace);
  }

  @Test
  void hasAKeyspaceOfEachEarlierVersionAndRelease() throws IOException {
    assertThat(kept().stream().map(KeptKeyspacesTest::versionOf))
        .as("keep a keyspace with the last commit of each schema version: see this test's Javadoc")
        .containsAll(IntStream.range(2, Schema.VERSION).boxed().toList());
    for (Release release : Release.RECENT) {
      assertThat(kept()).anyMatch(file -> file.endsWith("-" + release.commit() + ".cql"));
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "holdfast.test.keep", matches = ".+")
  void keepsTheKeyspaceOfThisBuild() throws Exception {
    String commit = System.getProperty("holdfast.test.keep");
    String file = "%s-%s.cql".formatted(Schema.VERSION, commit);
    assertThat(KEPT.resolve(file)).doesNotExist();
    Tool tool = new Tool(CASSANDRA.contactPoint(), keyspace);
    KeptHistory.write(() -> Application.start(CASSANDRA.config(), keyspace), tool, folder);
    new KeptIncidents(CASSANDRA, tool).write(folder);
    KeptScene scene = new KeptScene(CASSANDRA, tool, folder, commit);
    new KeptCheckouts(scene).write();
    new KeptReadModels(scene).write();
    new KeptActors(scene).write();
    new KeptLosses(scene).write();
    KeptKeyspace.save(CASSANDRA.session(), keyspace, KEPT.resolve(file));
  }

  /** The second node is the first to write to some of the streams. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("keptByReleases")
  void opensWhole(String file) throws Exception {
    Tool tool = load(file);
    int version = versionOf(file);
    if (version < Schema.VERSION) {
      assertStartRefused("holdfast schema migrate --stopped");
      assertDone(migrate(tool));
    }
    // As in a rolling upgrade, the first node adds what a keyspace of the latest version lacks.
    try (Application node = start(CASSANDRA.config())) {
      assertWholeAndGoOn(node, version, 0);
    }
    assertDone(tool.run("verify"));
    if (version >= 10) {
      String claimed = "SELECT owner, contested FROM %s.streams WHERE persistence_id = 'Order|1'";
      assertThat(execute(claimed))
          .as("the kept seal and bid need no full claim")
          .singleElement()
          .matches(row -> row.isNull("owner") && row.isNull("contested"));
    }

    assertWholeWithoutCreation(tool, version, 1);
  }

  @Tag("slow")
  @Tag("cli")
  @ParameterizedTest
  @MethodSource("keptBetweenReleases")
  void opensThoseOfUnreleasedBuildsToo(String file) throws Exception {
    opensWhole(file);
  }

  /** Its headers have no checksums, and do not say where their batches end. */
  @Tag("slow")
  @Tag("cli")
  @Test
  void redactsTheEventsOfTheFirstRelease() throws Exception {
    Tool tool = load("2-7e87b16.cql");
    assertDone(migrate(tool));
    for (String version : List.of("10", "13")) {
      // The same metadata in other bytes, so that the history stays as it is.
      Path file = Files.writeString(folder.resolve("metadata"), "{ \"userId\": \"Zoë\" }");
      var result =
          tool.run(
              "redact",
              "--stream=Order|1",
              "--at=" + version,
              "--metadata=" + file,
              "--apply",
              "-y");
      assertDone(result);
      assertThat(result.out()).contains("rewrite the event");
    }
    assertWholeWithoutCreation(tool, 2, 0);
  }

  /** Each step is also tried too early. */
  @Tag("slow")
  @Tag("cli")
  @ParameterizedTest
  @ValueSource(strings = {"2-7e87b16.cql", "7-7cf624b5.cql", "9-00a1a07d.cql"})
  void restoresABackupOfAnEarlierVersion(String file) throws Exception {
    Tool tool = load(withTimesOfWriters(file).toString());
    String tables = "SELECT table_name FROM system_schema.tables WHERE keyspace_name = '%s'";
    LiveCopy backup = new LiveCopy(CASSANDRA.session(), tool);
    backup.takeTables(execute(tables).stream().map(row -> row.getString(0)).toList()::contains);
    String save = "--save-to=" + folder;
    String[] asOf = {"return-to-service", "-y", save, "--as-of=" + backup.began()};
    assertDone(migrate(tool));
    try (Application node = start(CASSANDRA.config())) {
      node.append("Order|1", 1);
    }

    backup.prepare();
    Tool.Result early = migrate(tool);
    assertThat(early.out()).contains("refused:", "load the backup first");
    assertThat(early.code()).isEqualTo(ExitCode.NEGATIVE);

    backup.loadWithout();
    List<String> loaded = settings();
    assertStartRefused("holdfast schema migrate --stopped");
    assertRefused(tool.run(asOf), "holdfast schema migrate --stopped");
    assertThat(settings()).isEqualTo(loaded);

    assertDone(migrate(tool));
    assertStartRefused("holdfast return-to-service");
    assertRefused(tool.run("return-to-service", "-y", save), "was loaded from a backup");

    assertDone(tool.run(asOf));
    try (Application node = start(CASSANDRA.config())) {
      assertStreams(node, 13);
      assertThat(Notebook.ask(Notebook.open(node.system().classicSystem()), "c"))
          .isEqualTo(KeptHistory.PAGE + "abc");
      assertThat(node.append("Order|1", 1)).isEqualTo(14);
    }
    assertDone(tool.run("verify"));
  }

  /** A cut compares each writer's start with that row's write time, which a kept file lacks. */
  private Path withTimesOfWriters(String file) throws IOException {
    Pattern writer =
        Pattern.compile("(INSERT INTO \\w+\\.writers .*'([^']+Z)', [0-9a-f-]{36}\\));");
    String timed =
        writer
            .matcher(Files.readString(KEPT.resolve(file)))
            .replaceAll(
                row -> "$1 USING TIMESTAMP " + Instant.parse(row.group(2)).toEpochMilli() + "000;");
    return Files.writeString(folder.resolve(file), timed);
  }

  private List<String> settings() {
    return execute("SELECT * FROM %s.settings").stream().map(Row::getFormattedContents).toList();
  }

  private static void assertRefused(Tool.Result result, String reason) {
    assertThat(result.err()).contains(reason);
    assertThat(result.code()).isEqualTo(ExitCode.WRONG_USE);
  }

  private void assertStartRefused(String remedy) {
    try (Application node = Application.start(CASSANDRA.config(), keyspace)) {
      assertThatThrownBy(() -> get(node.store().ready())).hasMessageContaining(remedy);
    }
  }

  private static Tool.Result migrate(Tool tool) {
    return tool.run("schema", "migrate", "--stopped", "--yes", "--earlier-builds-ended");
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("keptWithBookings")
  void processesKeysAndErasuresGoOn(String file) throws Exception {
    Tool tool = load(file);
    try (Application node = start(CASSANDRA.config())) {
      KeptBookings bookings = new KeptBookings(node, KeptHistory.masterKey(folder));
      bookings.assertProcessesGoOn();
      bookings.assertKeysGoOn();
      bookings.assertErasuresGoOn();
    }
    assertDone(tool.run("verify"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("keptWithIncidents")
  void offsetsRequestsAndOpenCommandsGoOn(String file) throws Exception {
    Tool tool = load(file);
    try (Application node = start(CASSANDRA.config())) {
      KeptIncidents incidents = new KeptIncidents(CASSANDRA, tool);
      incidents.assertFiltersFindTheRedactedEvent(node);
      incidents.assertADecidedRowIsNotRepeated(node);
      incidents.assertOnlyANewRequestRuns(node);
      new KeptTransfers(node).assertProcessesGoOn(file);
    }
    assertDone(tool.run("verify"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("keptWithLosses")
  void waitingEventsReadModelsActorsAndAcceptedLossesGoOn(String file) throws Exception {
    KeptScene scene = KeptScene.load(CASSANDRA, KEPT.resolve(file), folder);
    new KeptLosses(scene).assertGoesOn();
    new KeptCheckouts(scene).assertGoesOn();
    new KeptReadModels(scene).assertGoesOn();
    new KeptActors(scene).assertGoesOn();
    scene.run("verify");
  }

  /** As after a restore. Only the kept marks and receipts then say what has been decided. */
  @Tag("slow")
  @Tag("feed")
  @ParameterizedTest
  @MethodSource("keptWithIncidents")
  void aResetBeforeTheUpgradeRepeatsNoDecision(String file) throws Exception {
    Tool tool = load(file);
    assertDone(tool.run("schema", "migrate", "--yes"));
    assertDone(tool.run("subscriptions", "reset", "Transferring.process", "--to=beginning", "-y"));
    try (Application node = start(CASSANDRA.config())) {
      new KeptTransfers(node).assertProcessesGoOnAfterAReset(file);
    }
  }

  private void assertWholeWithoutCreation(Tool tool, int version, int earlierNodes)
      throws Exception {
    Config production = ConfigFactory.parseString("holdfast.cassandra.schema.create = off");
    try (Application node = start(production.withFallback(CASSANDRA.config()))) {
      assertWholeAndGoOn(node, version, earlierNodes);
      assertThat(node.append("Truncated|1", 1)).isEqualTo(4);
      assertThat(node.append("Limited|1", 1)).isEqualTo(4);
      for (String cut : List.of("Truncated|1", "Limited|1", "Deleted|1")) {
        assertThat(get(node.store().readStream(cut)).stream().truncatedTo())
            .as("deciders fold %s as before", cut)
            .isZero();
      }
    }
    assertDone(tool.run("verify"));
  }

  private Application start(Config config) throws Exception {
    Application node = Application.start(config, keyspace);
    try {
      get(node.store().ready());
      return node;
    } catch (Exception | AssertionError e) {
      node.close();
      throw e;
    }
  }

  /**
   * Reads all that was kept, and appends to it.
   *
   * @param earlierNodes how many nodes have done so before
   */
  private void assertWholeAndGoOn(Application node, int version, int earlierNodes)
      throws Exception {
    int last = 13 + earlierNodes;
    assertStreams(node, last);
    assertLaterFeatures(node, version);

    ActorRef notebook = Notebook.open(node.system().classicSystem());
    assertThat(Notebook.ask(notebook, "c"))
        .isEqualTo(KeptHistory.PAGE + "abc" + "c".repeat(earlierNodes));

    List<Long> handled = new CopyOnWriteArrayList<>();
    DurableSubscription mail = KeptHistory.subscribe(node, handled);
    AppendBatchInput next = KeptHistory.events("Order|1", last + 1, last + 1);
    get(node.store().appendBatch(next.withExpectedVersion(last)));
    assertThat(node.append("New|" + last, 2)).isEqualTo(2);
    await().until(() -> handled.contains(last + 1L));
    await().until(() -> get(mail.status()).instances().get(0).lag().events() == 0);
    assertThat(handled).containsExactly(last + 1L);
    assertThat(get(mail.parked())).extracting(parked -> parked.version()).containsExactly(2L);
    new Application(node.system(), KeptHistory.encrypting(node, folder))
        .assertWhole(List.of("Order|1", "Truncated|1", "Closed|1", "Deleted|1", "New|" + last));
  }

  private static void assertDone(Tool.Result result) {
    assertThat(result.code()).as(result.toString()).isEqualTo(ExitCode.FINE);
  }

  private static void assertStreams(Application node, int lastOfOrder) throws Exception {
    EventStore store = node.store();
    assertEvents(store, "Order|1", 1, lastOfOrder);
    assertEvents(store, "Truncated|1", 3, 3);
    assertEvents(store, "Closed|1", 1, 3);
    assertEvents(store, "Deleted|1", 4, 3);
    assertEvents(store, "Limited|1", 2, 3);
    assertThat(get(store.getStreamInfo("Closed|1")).closed()).isTrue();
    assertThat(get(store.getStreamInfo("Limited|1")).metadata().maxCount()).hasValue(2);
  }

  private void assertLaterFeatures(Application node, int version) throws Exception {
    EventStore store = node.store();
    if (version >= 5) {
      assertEvents(store, "From|1", 1, 1);
      assertEvents(store, "To|1", 1, 2);
      StreamInfo order = get(store.getStreamInfo("Order|1"));
      assertThat(get(KeptHistory.summing(node).readSnapshot(order, "sum", 1)).orElseThrow().state())
          .isEqualTo(new KeptHistory.Sum(91));
    }
    if (version >= 6) {
      assertThat(get(KeptHistory.states(node).getObject("state")).value()).contains("kept");
    }
    if (version >= 7) {
      assertThat(get(KeptHistory.encrypting(node, folder).readStream("Person|1")).events())
          .extracting(event -> String.valueOf(event.payload()))
          .containsExactly("{\"n\":1}", new ErasedPayload("person-2").toString());
    }
  }

  private static void assertEvents(EventStore store, String stream, int first, int last)
      throws Exception {
    assertThat(get(store.getStreamVersion(stream))).as(stream).isEqualTo(last);
    assertThat(get(store.readStream(stream)).events())
        .extracting(KeptKeyspacesTest::describe)
        .containsExactlyElementsOf(
            IntStream.rangeClosed(first, last)
                .mapToObj(n ->
                    String.format(
                        Locale.ROOT, "%1$d %2$s/%1$d Counted {\"n\":%1$d} Zoë", n, stream))
                .toList());
  }

  private static String describe(StreamDomainEvent<?> event) {
    return "%s %s %s %s %s"
        .formatted(
            event.version(), event.id(), event.type(), event.payload(), event.metadata().userId());
  }

  @Tag("slow")
  @Test
  void leavesToTheOperatorWhatOnlyTheOperatorKnows() throws Exception {
    Tool tool = load("2-7e87b16.cql");
    List<String> missing = tool.run("schema", "diff", "--json").json().findValuesAsText("text");
    assertThat(String.join("\n", missing))
        .contains(
            "streams.births",
            "the record of the replication (if the replication was ever changed, `nodetool repair",
            "the setting consistency (all nodes must have holdfast.cassandra.consistency = local-q",
            "the setting fencing",
            "the setting feed (all nodes must have holdfast.journal.feed = on)",
            "the setting local-datacenter (all nodes must use the data centre datacenter1)",
            "the keyspace has schema version 2");
    Tool.Result asked = tool.answering("no\n", "schema", "migrate", "--earlier-builds-ended");
    assertThat(asked.code()).isEqualTo(ExitCode.WRONG_USE);
    assertThat(asked.err()).contains(missing);

    execute("ALTER KEYSPACE %s WITH durable_writes = false");
    assertMigratesNothing(tool, "refused: the keyspace has durable_writes = false");
    execute("ALTER KEYSPACE %s WITH durable_writes = true");

    String record = "ALTER TABLE %s.settings WITH comment = ";
    execute(record + "'replication: class=SimpleStrategy, replication_factor=3'");
    assertMigratesNothing(tool, "refused: the keyspace was replicated with");
    execute(record + "''");

    execute("DELETE FROM %s.settings WHERE name = 'partition-size'");
    assertMigratesNothing(tool, "missing: the setting partition-size, which must not be guessed");

    Path config =
        Files.writeString(
            folder.resolve("node.conf"),
            "holdfast { cassandra { partition-size = 10, consistency = quorum }, journal.feed = off }");
    Tool.Result migrated =
        tool.run("schema", "migrate", "-y", "--earlier-builds-ended", "--config=" + config);
    assertThat(migrated.code()).as(migrated.toString()).isEqualTo(ExitCode.FINE);
    try (KeyspaceReader reader = tool.open()) {
      assertThat(reader.settings())
          .isEqualTo(
              Map.of(
                  "schema-version", "10",
                  "partition-size", "10",
                  "consistency", "quorum",
                  "fencing", "on",
                  "feed", "off"));
    }
  }

  private static void assertMigratesNothing(Tool tool, String reason) {
    Tool.Result left = migrate(tool);
    assertThat(left.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(left.out()).contains(reason, "missing: streams.births", "missing: the setting feed");
  }

  private List<Row> execute(String statement) {
    return CASSANDRA.session().execute(String.format(Locale.ROOT, statement, keyspace)).all();
  }
}
