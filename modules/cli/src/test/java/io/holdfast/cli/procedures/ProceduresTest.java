// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.procedures;

import static io.holdfast.cli.Application.get;
import static io.holdfast.cli.procedures.Datacenters.ADMINISTRATOR;
import static io.holdfast.cli.procedures.Datacenters.IN_BOTH;
import static io.holdfast.cli.procedures.Datacenters.NODE;
import static io.holdfast.cli.procedures.Datacenters.OPERATOR;
import static io.holdfast.cli.procedures.Datacenters.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.Application;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.AllReplicas;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.cli.upgrade.Deployment;
import io.holdfast.cli.upgrade.Node;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ForeignOffsetException;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.OwnThread;
import io.holdfast.test.Release;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of {@code recovery.md}, {@code data-centres.md} and {@code upgrading.md} in {@code
 * docs/operations}, with the commands of these pages and only the grants that the manual lists. The
 * tests share two {@link Datacenters}, and each has a new keyspace. The last one loses a data
 * centre.
 */
@Tag("exhaustive")
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProceduresTest {
  private static final String RECOVERY = "operations/recovery.md";
  private static final String DATA_CENTRES = "operations/data-centres.md";
  private static final String SWITCH = "./holdfast switch-datacenter --config east.conf";

  private final Datacenters datacenters = new Datacenters();
  private final EmbeddedCassandra west = datacenters.west;
  private final EmbeddedCassandra east = datacenters.east;

  private Path folder;
  private Operator operator;
  private DataSource database;

  @BeforeAll
  void createAdministrator() {
    datacenters.createAdministrator();
  }

  @BeforeEach
  void beginAnew(@TempDir Path newFolder) throws Exception {
    datacenters.cql("DROP KEYSPACE IF EXISTS shop");
    datacenters.createRole(NODE);
    datacenters.createRole(OPERATOR);
    folder = newFolder;
    operator = new Operator(datacenters, folder);
    database = Shop.newDatabase();
  }

  @AfterAll
  void close() {
    datacenters.close();
  }

  @Test
  @Order(1)
  void upgradesARelease() throws Exception {
    String migrate = new Steps("operations/upgrading.md", "# Upgrading").last();
    try (Deployment nodes = new Deployment(west.contactPoint(), folder);
        CqlSession unrelated = datacenters.connect(west, ADMINISTRATOR, PASSWORD)) {
      Node old = nodes.start(Release.latest(), Datacenters.config(west, ADMINISTRATOR));
      old.run("ready", "subscribe", "append Order|1 Counted", "append Order|2 Counted");
      grantAndRepair();
      List<String> before = feed(old);
      assertThat(before).hasSize(2);
      awaitHandled(nodes, before);

      operator.follow(migrate);
      assertThat(schemaVersion(unrelated)).isEqualTo(Schema.VERSION);
      Node current = nodes.startCurrent(Datacenters.config(west, NODE));
      current.run("ready", "subscribe", "append Order|1 Counted");
      old.stop();
      current.run("append Order|2 Counted");
      operator.follow(migrate);
      assertThat(schemaVersion(unrelated)).isEqualTo(Schema.VERSION);

      current.run("append Order|1 Counted", "append Order|17 Counted");
      List<String> after = feed(current);
      assertThat(after).hasSize(6).containsAll(before);
      awaitHandled(nodes, after);
      assertThat(nodes.reported("handled")).containsOnlyOnceElementsOf(before);
      operator.follow("./holdfast verify --config node.conf");
    }
  }

  private static List<String> feed(Node node) throws InterruptedException {
    return List.of(node.ask("feed").split(",", -1));
  }

  private static void awaitHandled(Deployment nodes, List<String> events) {
    await().until(() -> Set.copyOf(nodes.reported("handled")), Set.copyOf(events)::equals);
  }

  private static int schemaVersion(CqlSession session) {
    SimpleStatement select =
        SimpleStatement.newInstance("SELECT value FROM shop.settings WHERE name = 'schema-version'")
            .setConsistencyLevel(ConsistencyLevel.ALL);
    return Integer.parseInt(String.valueOf(session.execute(select).all().get(0).getString(0)));
  }

  @Test
  @Order(2)
  void preparesNoRestoreThatCassandraWouldRefuseHalfway() throws Exception {
    createStore();
    String tables = "SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = 'shop'";
    List<String> before = contents(tables);
    operator.write("limited.conf", Datacenters.config(west, "limited"));
    datacenters.createRole("limited");
    datacenters.cql("GRANT ALL ON KEYSPACE shop TO limited");
    datacenters.cql("GRANT SELECT ON KEYSPACE system_views TO limited");
    for (String right : List.of("DROP", "CREATE", "ALTER", "MODIFY", "SELECT")) {
      datacenters.cql("REVOKE %s ON KEYSPACE shop FROM limited".formatted(right));
      assertRefused("./holdfast prepare-restore --config limited.conf", right);
      assertThat(contents(tables)).as("without " + right).isEqualTo(before);
      datacenters.cql("GRANT %s ON KEYSPACE shop TO limited".formatted(right));
    }
    datacenters.nodetool.setGuardrail(west, "DropTruncateTableEnabled", false);
    try {
      assertRefused("./holdfast prepare-restore --config node.conf", "Guardrail");
    } finally {
      datacenters.nodetool.setGuardrail(west, "DropTruncateTableEnabled", true);
    }
    assertThat(contents(tables)).isEqualTo(before);
    try (Application node = Shop.startNode(west, NODE)) {
      assertThat(node.append("Order|1", 1)).isEqualTo(1);
    }
  }

  /** The driver waits for the schema only in the data centre to which it has connections. */
  @Test
  @Order(3)
  void preparesARestoreWhileTheOtherDatacenterLags() throws Exception {
    createStore();
    Config config =
        ConfigFactory.load(ConfigFactory.parseString(Datacenters.config(west, OPERATOR)));
    try (AllReplicas replicas = AllReplicas.connect(config, "holdfast")) {
      RestorePreparation preparation = new RestorePreparation(replicas);
      CompletableFuture<Void> dropped = new CompletableFuture<>();
      CompletableFuture<Void> lagging = new CompletableFuture<>();
      // The lag begins at a change of the schema, because the reads before it need all replicas.
      Consumer<String> progress =
          step -> {
            if (step.equals("Creating the tables")) {
              dropped.complete(null);
              lagging.join();
            }
          };
      CompletableFuture<Void> run = OwnThread.run(() -> preparation.run(progress));
      get(CompletableFuture.anyOf(dropped, run));
      Object before = datacenters.nodetool.get(west, "SchemaVersion");
      east.pause();
      try {
        lagging.complete(null);
        await().until(() -> !before.equals(datacenters.nodetool.get(west, "SchemaVersion")));
      } finally {
        east.resume();
      }
      get(run);
      assertThat(datacenters.schemaVersions()).hasSize(1);
    }
  }

  @Test
  @Order(4)
  void goesBackToABackupFromBeforeAMistake() throws Exception {
    createStore();
    datacenters.cql(
        "CONSISTENCY ALL; INSERT INTO shop.subject_keys (subject, encrypted_key, created_at) VALUES ('ann', 0x01, 0)");
    List<String> backedUp;
    List<String> wanted;
    FeedOffset former;
    Instant beforeMistake;
    try (Shop shop = Shop.start(west, database)) {
      shop.node().append("Order|1", 8);
      shop.node().append("Order|1", 4);
      shop.node().append("Order|17", 3);
      backedUp = shop.events();
      former = get(shop.node().store().findOffset(FeedOffset.now()));
      awaitStoredOffset();
      operator.set("BEGAN", List.of(Instant.now().toString()));
      operator.follow(new Steps(RECOVERY, "## Backup").last());

      shop.node().append("Order|17", 2);
      wanted = shop.events();
      beforeMistake = Instant.now();
      shop.node().append("Order|17", 1);
      shop.node().append("Order|2", 1);
      assertThat(shop.events()).hasSize(wanted.size() + 2);
    }
    assertThat(writeTimeOfMistake())
        .as("Cassandra's point-in-time restore would replay the mistake")
        .isBefore(beforeMistake);
    operator.follow("./holdfast erase ann --config node.conf");

    operator.follow(
        "./holdfast stream export 'Order|17' --from 4 --to 5 --config node.conf > order-17.jsonl");
    restore();
    Shop.emptyMailed(database);

    try (Shop shop = Shop.start(west, database)) {
      shop.rebuild();
      assertThat(shop.events()).hasSize(15).isEqualTo(backedUp);
      assertIsRefused(shop, former);
      for (String line : Files.readAllLines(folder.resolve("order-17.jsonl"))) {
        JsonNode saved = new ObjectMapper().readTree(line);
        NewEvent<String> event =
            NewEvent.of(saved.get("type").asText(), saved.get("data").asText())
                .withId(saved.get("id").asText());
        get(
            shop.node()
                .store()
                .appendBatch(AppendBatchInput.of(saved.get("subject").asText(), List.of(event))));
      }
      assertThat(shop.events()).isEqualTo(wanted);
    }
    Row key =
        datacenters.cql("SELECT encrypted_key FROM shop.subject_keys WHERE subject = 'ann'").get(0);
    assertThat(key.getByteBuffer(0)).as("the erased key").isEqualTo(ByteBuffer.allocate(0));
  }

  private Instant writeTimeOfMistake() {
    String select =
        "CONSISTENCY ALL; SELECT writetime(header) FROM shop.events"
            + " WHERE persistence_id = 'Order|17' AND partition_nr = 0 AND seq_nr = 6";
    return Instant.EPOCH.plus(datacenters.cql(select).get(0).getLong(0), ChronoUnit.MICROS);
  }

  private void restore() throws Exception {
    List<String> tables = new ArrayList<>(operator.copySnapshots());
    assertThat(tables).hasSameSizeAs(Schema.TABLES);
    tables.removeAll(
        List.of("event_copies", "stream_snapshots", "nodes", "store_lock", "subject_keys"));
    operator.set("TABLE", tables);
    operator.set("NODE_ADDRESS", List.of(Datacenters.address(east)));
    Steps steps = new Steps(RECOVERY, "## Restore");
    operator.follow(steps.next());
    operator.follow(steps.next());
    operator.follow(steps.next());
    operator.follow(steps.last() + " --save-to " + folder);
  }

  private void returnToService() throws Exception {
    operator.follow(new Steps(RECOVERY, "## Returning to service").last());
    Shop.emptyMailed(database);
  }

  /** Waits for an offset that has the store's id. */
  private void awaitStoredOffset() {
    String select =
        "CONSISTENCY ALL; SELECT feed_offset FROM shop.subscription_instances"
            + " WHERE name = 'mail' AND instance = 0";
    await().until(() -> contents(select).toString(), row -> row.matches(".*[0-9a-f]{16}:.*"));
  }

  @Test
  @Order(5)
  void switchesAsPlanned() throws Exception {
    createStore();
    List<String> before;
    east.stop();
    try (Shop shop = Shop.start(west, database)) {
      shop.node().append("Order|1", 8);
      shop.node().append("Order|1", 4);
      shop.node().append("Order|2", 1);
      before = shop.events();
      east.restart();
      datacenters.awaitBothUp();
      assertRefused(SWITCH, "running");
    }
    assertStartRefused(east, "holdfast switch-datacenter");

    Steps steps = new Steps(DATA_CENTRES, "## A planned switch");
    operator.follow(steps.next());
    String namesWest =
        "./holdfast switch-datacenter --config west.conf --contact-points "
            + Datacenters.address(east);
    assertRefused(namesWest, "--datacenter east");
    assertRefused(SWITCH + " --lost", "still part of the cluster");
    operator.follow(steps.last());
    assertRefused(namesWest, "--datacenter east");
    assertThat(operator.attempt(namesWest + " --datacenter east"))
        .matches(again -> again.code() == ExitCode.FINE && again.out().contains("already"));

    assertStartRefused(west, "local-datacenter = east");
    try (Shop shop = Shop.start(east, database)) {
      assertThat(shop.events()).hasSize(13).isEqualTo(before);
      assertThat(shop.node().append("Order|1", 1)).isEqualTo(13);
      assertThat(shop.events()).hasSize(14).containsAll(before);
    }
    operator.follow("./holdfast verify --config east.conf");
  }

  @Test
  @Order(6)
  void goesOnAfterTheLossOfADatacenter() throws Exception {
    createStore();
    operator.set("HOST_ID", List.of(String.valueOf(datacenters.nodetool.get(west, "LocalHostId"))));
    operator.set("REPLICAS", List.of("1"));
    List<String> replicated;
    FeedOffset former;
    try (Shop shop = Shop.start(west, database)) {
      shop.node().append("Order|1", 3);
      replicated = shop.events();
      former = get(shop.node().store().findOffset(FeedOffset.now()));
      awaitStoredOffset();
      datacenters.nodetool.repair(west, "shop");
      east.stop();
      shop.node().append("Order|1", 2);
      shop.node().append("Order|2", 3);
      assertThat(shop.events()).hasSize(8);
    }
    west.stop();
    east.restart();

    Steps steps = new Steps(DATA_CENTRES, "## A lost data centre");
    assertNoPlannedSwitch();
    assertRefused(SWITCH + " --lost", "nodetool removenode");
    operator.follow(steps.next());
    assertNoPlannedSwitch();
    assertRefused(SWITCH + " --lost", "ALTER KEYSPACE");
    operator.follow(steps.next());
    operator.follow(steps.next());
    assertRefused(SWITCH, "add --lost");
    await("the records of the lost nodes expire")
        .until(() -> contents("SELECT node_id FROM shop.nodes").isEmpty());
    operator.follow(steps.last());
    operator.write("node.conf", Datacenters.config(east, OPERATOR));
    returnToService();

    List<String> after;
    try (Shop shop = Shop.start(east, database)) {
      shop.rebuild();
      assertThat(shop.events()).hasSize(3).isEqualTo(replicated);
      assertIsRefused(shop, former);
      assertThat(shop.node().append("Order|1", 1)).isEqualTo(4);
      assertThat(shop.node().append("Order|2", 1)).isEqualTo(1);
      after = shop.events();
    }
    bringWestBack(after);
  }

  private void assertNoPlannedSwitch() throws Exception {
    Tool.Result result = operator.attempt(SWITCH);
    assertThat(result.err()).contains("needs all replicas");
    assertThat(result.code()).isEqualTo(ExitCode.FAILED);
  }

  /** At first with its old rows, which is refused, and then wiped. */
  private void bringWestBack(List<String> events) throws Exception {
    west.restart();
    datacenters.awaitBothUp();
    assertStartRefused(east, "gave up the data centre 'west'");

    west.replace();
    datacenters.awaitBothUp();
    datacenters.cql("DELETE FROM shop.settings WHERE name = 'lost-datacenter-west' IF EXISTS");
    for (String keyspace : List.of("system_auth", "shop")) {
      datacenters.cql("ALTER KEYSPACE " + keyspace + IN_BOTH);
      datacenters.nodetool.repair(east, keyspace);
    }
    operator.follow("./holdfast switch-datacenter --config west.conf");
    operator.follow("./holdfast verify --config west.conf");
    try (Shop shop = Shop.start(west, database)) {
      assertThat(shop.events()).isEqualTo(events);
    }
  }

  /** An administrator creates the tables, so the other roles get no rights as their creators. */
  private void createStore() throws Exception {
    try (Application node = Shop.startNode(west, ADMINISTRATOR)) {
      get(node.store().ready());
    }
    grantAndRepair();
  }

  /** "east" misses rows that arrive before it knows their table. */
  private void grantAndRepair() throws Exception {
    datacenters.awaitOneSchema();
    String setup = new Steps("operations/deploying.md", "### 2. Prepare the databases").last();
    datacenters.cql(setup.substring(setup.indexOf("GRANT")).replace("orders", "shop"));
    datacenters.nodetool.repair(west, "shop");
  }

  private List<String> contents(String query) {
    return datacenters.cql(query).stream().map(Row::getFormattedContents).toList();
  }

  private void assertRefused(String command, String reason) throws Exception {
    Tool.Result result = operator.attempt(command);
    assertThat(result.err()).as("%s: %s", command, result).contains(reason);
    assertThat(result.code()).as("%s: %s", command, result).isEqualTo(ExitCode.WRONG_USE);
  }

  private static void assertIsRefused(Shop shop, FeedOffset former) {
    assertThatThrownBy(() -> get(shop.node().store().findOffset(former)))
        .hasRootCauseInstanceOf(ForeignOffsetException.class);
  }

  private static void assertStartRefused(EmbeddedCassandra site, String reason) {
    try (Application node = Shop.startNode(site, NODE)) {
      assertThatThrownBy(() -> get(new CassandraStorage(node.system()).readWriters(1)))
          .hasMessageContaining(reason);
    }
  }
}
