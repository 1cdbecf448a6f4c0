// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ExpectedVersion;
import io.holdfast.eventstore.NewEvent;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Five first starts at once, and the restore of a backup that was made while nodes ran, as {@code
 * docs/operations/recovery.md} describes it. On three Cassandra nodes of this test's own. The
 * commands and their output are in {@code target/runbook.txt}.
 *
 * <p>Needs 2.5 GB of memory, and some five minutes.
 */
@Tag("exhaustive")
@Tag("alone")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RunbookTest {
  private static final String KEYSPACE = "shop";
  private static final String BACKUP = "monday";

  /** Later snapshots, of the tables to which earlier ones refer. */
  private static final SortedMap<String, Set<String>> LATER =
      new TreeMap<>(
          Map.of(
              "monday-2", Set.of("streams", "subject_keys", "writers"),
              "monday-3", Set.of("transactions", "snapshots", "parked_events"),
              "monday-4", Set.of("snapshot_chunks")));

  private static final Path OUTPUT = Path.of("target", "runbook.txt");

  private final Nodetool nodetool = new Nodetool();

  private final EmbeddedCassandraCluster cluster = startCluster();

  private final List<Application> applications = new ArrayList<>();

  @AfterAll
  void close() {
    applications.forEach(Application::close);
    cluster.close();
  }

  private EmbeddedCassandraCluster startCluster() {
    var builder =
        EmbeddedCassandraCluster.builder().nodes(3).heap("512m").commitLogSync(CommitLogSync.BATCH);
    nodetool.jvmOptions().forEach(builder::jvmOption);
    return builder.start();
  }

  static Config config(List<EmbeddedCassandra> nodes) {
    return ConfigFactory.parseMap(
        Map.of(
            "datastax-java-driver.basic.contact-points",
            nodes.stream()
                .map(EmbeddedCassandra::contactPoint)
                .map(node -> node.getAddress().getHostAddress() + ":" + node.getPort())
                .toList(),
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter",
            nodes.get(0).datacenter(),
            "holdfast.cassandra.schema.replication.replication_factor",
            nodes.size()));
  }

  static CqlSession connect(EmbeddedCassandra node) {
    return CqlSession.builder()
        .addContactPoint(node.contactPoint())
        .withLocalDatacenter(node.datacenter())
        .withConfigLoader(
            DriverConfigLoader.programmaticBuilder()
                .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Patience.LIMIT)
                .withDuration(DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, Patience.LIMIT)
                .withDuration(DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT, Patience.LIMIT)
                .build())
        .build();
  }

  @Test
  @Order(1)
  void startsFiveApplicationsAtOnceOnAnEmptyCluster() throws Exception {
    ListAppender<ILoggingEvent> problems = new ListAppender<>();
    problems.start();
    Logger log = (Logger) LoggerFactory.getLogger("io.holdfast");
    log.setLevel(Level.WARN);
    log.addAppender(problems);
    Config config =
        ConfigFactory.parseString(
                "holdfast.cassandra.schema.replication.class = NetworkTopologyStrategy")
            .withFallback(config(cluster.nodes()));
    ExecutorService threads = Executors.newFixedThreadPool(5);
    try {
      List<CompletableFuture<Application>> starts = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        starts.add(
            CompletableFuture.supplyAsync(() -> Application.start(config, KEYSPACE), threads));
      }
      for (CompletableFuture<Application> start : starts) {
        applications.add(get(start));
      }
      for (int i = 0; i < 5; i++) {
        assertThat(applications.get(i).append("Own|" + i, 3)).isEqualTo(3);
      }
      for (int i = 0; i < 5; i++) {
        assertThat(applications.get(i).append("Shared|1", 1)).isEqualTo(i + 1);
      }
    } finally {
      threads.shutdown();
      log.detachAppender(problems);
    }
    assertThat(problems.list).extracting(ILoggingEvent::getFormattedMessage).isEmpty();
    assertSameTables();
    for (EmbeddedCassandra node : cluster.nodes()) {
      assertThat(Files.readAllLines(node.logFile()))
          .filteredOn(line -> line.contains("ERROR"))
          .isEmpty();
    }
  }

  /** Cassandra nodes that create a table at the same time give it different ids. */
  private void assertSameTables() {
    Set<Map<String, UUID>> schemas = new HashSet<>();
    try (CqlSession session = connect(cluster.node(0))) {
      assertThat(session.checkSchemaAgreement()).isTrue();
      for (Node node : session.getMetadata().getNodes().values()) {
        Map<String, UUID> ids = new HashMap<>();
        session
            .execute(
                SimpleStatement.newInstance(
                        "SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = ?",
                        KEYSPACE)
                    .setNode(node))
            .forEach(table -> ids.put(table.getString(0), table.getUuid(1)));
        assertThat(ids).hasSameSizeAs(Schema.TABLES);
        schemas.add(ids);
      }
    }
    assertThat(schemas).hasSize(1);
  }

  @Test
  @Order(2)
  void restoresABackupThatWasMadeUnderLoad(@TempDir Path backup) throws Exception {
    DurableSubscription.named("mail")
        .filter(FeedFilter.all())
        .from(FeedOffset.beginning())
        .start(
            applications.get(0).store(),
            event -> CompletableFuture.completedFuture(Done.getInstance()));
    Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    AtomicBoolean ended = new AtomicBoolean();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<CompletableFuture<Void>> load = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      Application application = applications.get(i % applications.size());
      String lane = Integer.toString(i);
      load.add(
          CompletableFuture.runAsync(() -> write(application, lane, acknowledged, ended), threads));
    }
    await().until(() -> acknowledged.size() > 1_000);
    Map<String, Long> before = Map.copyOf(acknowledged);
    ActorRef diary = Diary.open(applications.get(0).system().classicSystem(), "diary");
    Diary.ask(diary, new Diary.Write(5));
    Diary.ask(diary, new Diary.Save(10));
    Diary.ask(diary, new Diary.Write(3));
    takeSnapshots(BACKUP, KEYSPACE);
    Diary.ask(diary, new Diary.Save(10));
    Diary.ask(diary, new Diary.Delete(8));
    for (Map.Entry<String, Set<String>> later : LATER.entrySet()) {
      takeSnapshots(
          later.getKey(),
          later.getValue().stream().map(table -> KEYSPACE + "." + table).toArray(String[]::new));
    }
    ended.set(true);
    for (CompletableFuture<Void> lane : load) {
      get(lane);
    }
    threads.shutdown();
    applications.forEach(Application::close);
    applications.clear();
    List<Path> copies = new ArrayList<>();
    for (EmbeddedCassandra node : cluster.nodes()) {
      copies.add(copy(node, backup.resolve(Integer.toString(copies.size()))));
    }
    cluster.close();

    var other = EmbeddedCassandra.builder().heap("512m");
    nodetool.jvmOptions().forEach(other::jvmOption);
    try (EmbeddedCassandra elsewhere = other.start()) {
      restore(elsewhere, copies);
      repair(new Tool(elsewhere.contactPoint(), KEYSPACE));
      assertThat(lastSnapshot(elsewhere, "diary")).isEqualTo(8);
      try (Application application = Application.start(config(List.of(elsewhere)), KEYSPACE)) {
        application.assertWhole(acknowledged.keySet());
        for (Map.Entry<String, Long> stream : before.entrySet()) {
          assertThat(application.append(stream.getKey(), 1))
              .as(stream.getKey())
              .isGreaterThan(stream.getValue());
        }
        application.assertWhole(acknowledged.keySet());
      }
    }
  }

  /** Appends to old and new streams, and deletes some of their events, one after the other. */
  private static void write(
      Application application, String lane, Map<String, Long> acknowledged, AtomicBoolean ended) {
    EventStore store = application.store();
    for (int i = 0; !ended.get(); i++) {
      String stream = "Order|%s-%s".formatted(lane, i % 3 == 0 ? i : i % 30);
      try {
        long version = application.append(stream, 1 + i % 3);
        acknowledged.put(stream, version);
        if (i % 20 == 19) {
          get(store.truncateStream(stream, version));
        } else if (i % 20 == 9) {
          get(store.deleteStream(stream, ExpectedVersion.any()));
        } else if (i % 10 == 4) {
          get(store.appendAll(AppendToStreams.of(one("From|" + lane), one("To|" + lane))))
              .forEach((id, result) -> acknowledged.put(id, result.currentVersion()));
        }
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }

  private static AppendBatchInput one(String stream) {
    return AppendBatchInput.of(stream, List.of(NewEvent.of("Counted", "one")));
  }

  private static long lastSnapshot(EmbeddedCassandra node, String persistenceId) {
    try (CqlSession session = connect(node)) {
      return session
          .execute("SELECT max(seq_nr) FROM shop.snapshots WHERE persistence_id = ?", persistenceId)
          .one()
          .getLong(0);
    }
  }

  private void takeSnapshots(String name, String... tables) throws Exception {
    for (EmbeddedCassandra node : cluster.nodes()) {
      nodetool.snapshot(node, name, tables);
    }
  }

  /** Copies the files of a node's snapshot, each table to a folder of its own. */
  private static Path copy(EmbeddedCassandra node, Path target) throws IOException {
    Path tables = node.dataFolder().resolve("data").resolve(KEYSPACE);
    try (Stream<Path> files = Files.walk(tables)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path path = tables.relativize(file);
        String table = path.getName(0).toString().replaceFirst("-.*", "");
        String snapshot =
            LATER.entrySet().stream()
                .filter(later -> later.getValue().contains(table))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(BACKUP);
        if (path.getNameCount() == 4 && path.getName(2).toString().equals(snapshot)) {
          Path copied = target.resolve(KEYSPACE).resolve(table).resolve(path.getFileName());
          Files.createDirectories(copied.getParent());
          Files.copy(file, copied);
        }
      }
    }
    return target.resolve(KEYSPACE);
  }

  /** Creates the tables, and gives them the files of all replicas. */
  private void restore(EmbeddedCassandra node, List<Path> copies) throws Exception {
    Tool tool = new Tool(node.contactPoint(), KEYSPACE);
    try (CqlSession session = connect(node)) {
      for (String statement : tool.run("schema", "print").out().split(";\n", -1)) {
        if (statement.strip().startsWith("CREATE")) {
          session.execute(statement);
        }
      }
      List<String> tables =
          session
              .execute(
                  "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", KEYSPACE)
              .map(row -> row.getString(0))
              .all();
      for (String table : tables) {
        Set<String> folders = new HashSet<>();
        copies.forEach(copy -> folders.add(copy.resolve(table).toString()));
        folders.removeIf(
            folder ->
                Set.of("stream_snapshots", "event_copies", "nodes", "store_lock").contains(table)
                    || !Files.exists(Path.of(folder)));
        if (!folders.isEmpty()) {
          nodetool.importFiles(node, KEYSPACE, table, folders);
        }
      }
      // Backups are seldom restored within three minutes. Until then, their writers seem to run.
      Instant anHourAgo = Instant.now().minus(Duration.ofHours(1));
      session
          .execute("SELECT bucket, number FROM shop.writers")
          .forEach(
              writer ->
                  session.execute(
                      "UPDATE shop.writers SET started_at = ?, heartbeat = ? WHERE bucket = ? AND"
                          + " number = ?",
                      anHourAgo,
                      anHourAgo,
                      writer.getLong(0),
                      writer.getLong(1)));
    }
  }

  private static void repair(Tool tool) throws IOException {
    Files.deleteIfExists(OUTPUT);
    run(tool, "verify");
    Tool.Result repaired;
    int rounds = 0;
    do {
      repaired = run(tool, "repair", "--restored", "--apply", "--yes");
      rounds++;
    } while (repaired.out().contains("Changes done") && rounds < 5);
    run(tool, "subscriptions", "reset", "mail", "--to", "beginning", "--yes");
    Tool.Result verified = run(tool, "verify");
    assertThat(verified.out()).contains("nothing found");
    assertThat(verified.code()).isEqualTo(ExitCode.FINE);
  }

  private static Tool.Result run(Tool tool, String... arguments) throws IOException {
    Tool.Result result = tool.run(arguments);
    Files.writeString(
        OUTPUT,
        "$ ./holdfast %s%n%s%s%n"
            .formatted(String.join(" ", arguments), result.err(), result.out()),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    return result;
  }
}
