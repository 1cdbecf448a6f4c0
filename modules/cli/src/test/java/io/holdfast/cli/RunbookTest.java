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
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.restore.Bank;
import io.holdfast.embedded.CommitLogSync;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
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
public class RunbookTest {
  private static final String KEYSPACE = "shop";
  private static final String BANK = "bank";
  private static final String BACKUP = "monday";

  private static final Path OUTPUT = Path.of("target", "runbook.txt");

  private final Nodetool nodetool = new Nodetool();

  private final EmbeddedCassandraCluster cluster = startCluster();

  private final List<Application> applications = new ArrayList<>();

  @TempDir private static Path folder;
  private Bank.Clients clients;
  private Bank.Moment beforeBackup;
  private Instant began;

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

  public static Config config(List<EmbeddedCassandra> nodes) {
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

  public static CqlSession connect(EmbeddedCassandra node) {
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
  void restoresOneSnapshotOfEachReplica() throws Exception {
    applications.forEach(Application::close);
    applications.clear();
    Files.deleteIfExists(OUTPUT);
    clients = new Bank.Clients(folder);
    try (Bank bank = new Bank(config(cluster.nodes()), BANK, clients)) {
      bank.open(/* seed= */ 1);
      await().until(() -> bank.receipts() > 0);
      beforeBackup = clients.now();
      for (EmbeddedCassandra node : cluster.nodes()) {
        nodetool.snapshot(node, BACKUP, BANK);
        clients.awaitCalls(30);
      }
    }
    for (EmbeddedCassandra node : cluster.nodes()) {
      copy(node, BANK, backupOf(node));
    }
    began = earliestSnapshot();

    Tool tool = new Tool(cluster.node(0).contactPoint(), BANK);
    assertThat(run(tool, "prepare-restore", "--yes").code()).isEqualTo(ExitCode.FINE);
    for (EmbeddedCassandra node : cluster.nodes()) {
      load(nodetool, node, BANK, backupOf(node));
    }
    nodetool.repair(cluster.node(0), BANK);
    assertReturnsToService(tool, cluster.nodes());
  }

  @Test
  @Order(3)
  void restoresThemInANewCluster() throws Exception {
    List<Path> copies = cluster.nodes().stream().map(this::backupOf).toList();
    cluster.close();
    var other = EmbeddedCassandra.builder().heap("512m");
    nodetool.jvmOptions().forEach(other::jvmOption);
    try (EmbeddedCassandra elsewhere = other.start();
        CqlSession session = connect(elsewhere)) {
      Tool tool = new Tool(elsewhere.contactPoint(), BANK);
      for (String statement : tool.printSchema().split(";\n", -1)) {
        if (statement.strip().startsWith("CREATE")) {
          session.execute(statement);
        }
      }
      for (Path copy : copies) {
        load(nodetool, elsewhere, BANK, copy);
      }
      List<String> erase = new ArrayList<>(List.of("erase", "--yes"));
      erase.addAll(clients.erased());
      run(tool, erase.toArray(String[]::new));
      assertReturnsToService(tool, List.of(elsewhere));
    }
  }

  private void assertReturnsToService(Tool tool, List<EmbeddedCassandra> nodes) throws Exception {
    Tool.Result result =
        run(
            tool,
            "return-to-service",
            "--as-of",
            began.toString(),
            "--save-to",
            folder.toString(),
            "--yes",
            "--json");
    Set<String> inexact = Bank.inexactStreams(result);
    assertThat(result.json().get("removedEvents").asInt()).isPositive();
    try (Bank bank = new Bank(config(nodes), BANK, clients)) {
      bank.assertRestored(beforeBackup, inexact);
    }
  }

  private Path backupOf(EmbeddedCassandra node) {
    return folder.resolve("node-" + cluster.nodes().indexOf(node));
  }

  private static Instant earliestSnapshot() throws IOException {
    List<Instant> times = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path manifest : files.filter(file -> file.endsWith("manifest.json")).toList()) {
        times.add(
            Instant.parse(
                new ObjectMapper().readTree(manifest.toFile()).get("created_at").asText()));
      }
    }
    return Collections.min(times);
  }

  /** Copies the files of a node's snapshot, each table to a folder of its own. */
  public static void copy(EmbeddedCassandra node, String keyspace, Path target) throws IOException {
    try (Stream<Path> tables = Files.list(node.dataFolder().resolve("data").resolve(keyspace))) {
      for (Path table : tables.toList()) {
        String name = String.valueOf(table.getFileName()).replaceFirst("-.*", "");
        Path copy = Files.createDirectories(target.resolve(keyspace).resolve(name));
        try (Stream<Path> files = Files.list(table.resolve("snapshots").resolve(BACKUP))) {
          for (Path file : files.toList()) {
            Files.copy(file, copy.resolve(file.getFileName()));
          }
        }
      }
    }
  }

  /** Imports a {@link #copy}, without the tables that the manual leaves out. */
  public static void load(Nodetool nodetool, EmbeddedCassandra node, String keyspace, Path copy)
      throws Exception {
    for (var table : Schema.TABLES) {
      if (!Set.of("stream_snapshots", "event_copies", "nodes", "store_lock")
          .contains(table.name())) {
        nodetool.importFiles(
            node,
            keyspace,
            table.name(),
            Set.of(copy.resolve(keyspace).resolve(table.name()).toString()));
      }
    }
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
