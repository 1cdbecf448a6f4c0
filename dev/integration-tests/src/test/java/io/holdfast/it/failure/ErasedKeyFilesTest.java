// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.failure;

import static io.holdfast.it.fixtures.Stages.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraCluster;
import io.holdfast.embedded.EmbeddedCassandraClusterBuilder;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestCluster;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.serialization.MasterKey;
import io.holdfast.test.Jmx;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.management.JMX;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operations/keys.md on three replicas, and searches all their files for
 * the encrypted keys of erased subjects.
 */
@Tag("exhaustive")
@Tag("alone")
class ErasedKeyFilesTest {
  // Only for the configuration that tests share; nothing here connects to it.
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final String KEYSPACE = "holdfast";

  record Told(String person) {}

  @TempDir Path folder;

  private final Jmx jmx = new Jmx();

  /** By subject, with one character for each byte. */
  private final Map<String, String> encryptedKeys = new ConcurrentHashMap<>();

  @Test
  void theDocumentedCommandsRemoveErasedKeysFromAllFiles() throws Exception {
    removesErasedKeys(EmbeddedCassandraCluster.builder());
  }

  @Test
  void theyAlsoDoSoIfPaxosRowsNeverExpire() throws Exception {
    removesErasedKeys(
        EmbeddedCassandraCluster.builder()
            .setting("paxos_variant", "v2")
            .setting("paxos_state_purging", "repaired"));
  }

  private void removesErasedKeys(EmbeddedCassandraClusterBuilder builder) throws Exception {
    builder.nodes(3).heap("400m");
    jmx.jvmOptions().forEach(builder::jvmOption);
    try (EmbeddedCassandraCluster cassandra = builder.start()) {
      execute(
          cassandra,
          "CREATE KEYSPACE %s WITH replication = {'class': 'NetworkTopologyStrategy', '%s': 3}"
              .formatted(KEYSPACE, cassandra.datacenter()));
      List<EmbeddedCassandra> nodes = cassandra.nodes();
      try (TestCluster application = start(cassandra)) {
        EventStore store = application.store(0);
        tell(store, "ann");
        tell(store, "kept");
        execute(
            cassandra,
            "ALTER TABLE holdfast.subject_keys WITH compaction = {'class': 'SizeTieredCompactionStrategy',"
                + " 'only_purge_repaired_tombstones': 'true'}");
        nodetool(nodes.get(0), "repair holdfast subject_keys");
        nodetool(nodes.get(0), "snapshot -t monday");

        // The third replica misses one erasure, and one key with its erasure.
        nodes.get(2).stop();
        tell(store, "bob");
        tell(store, "eve");
        erase(store);
        await().until(() -> places(nodes, "bob").toString().contains("hints"));
        nodes.get(2).restart();
        cassandra.awaitAllUp(Patience.LIMIT);
        await().until(() -> nodes.stream().noneMatch(ErasedKeyFilesTest::hasHints));

        // A compaction is not enough, and the search finds each kind of place.
        for (EmbeddedCassandra node : nodes) {
          for (String table : List.of("holdfast subject_keys", "system paxos")) {
            nodetool(node, "flush " + table);
            nodetool(node, "compact " + table);
          }
        }
        assertThat(places(nodes, "ann"))
            .contains("0 commitlog", "0 snapshots", "1 subject_keys", "2 paxos");
        erase(store);

        // The table's option makes garbagecollect skip the unrepaired file with this key.
        assertThat(get(store.subjects().erase("eve"))).isTrue();
        nodetool(nodes.get(0), "flush holdfast subject_keys");
        nodetool(nodes.get(0), "garbagecollect -g CELL holdfast subject_keys");
        assertThat(places(nodes, "eve")).contains("0 subject_keys");
      }

      execute(cassandra, Page.ofDocs("operations/keys.md").blocks("sql").get(0).code());

      for (Page.Block block : Page.ofDocs("operations/keys.md").blocks("sh")) {
        if (block.code().startsWith("nodetool ")) {
          for (EmbeddedCassandra node : nodes) {
            for (String line : block.code().lines().toList()) {
              nodetool(node, line.replaceAll("^nodetool | *#.*", ""));
            }
            if (block.code().contains("nodetool drain")) {
              node.restart();
            }
          }
        }
      }
      assertThat(places(nodes, "kept")).contains("0 subject_keys", "2 subject_keys");
      assertThat(places(nodes, "ann")).isEmpty();
      assertThat(places(nodes, "bob")).isEmpty();
      assertThat(places(nodes, "eve")).isEmpty();
    }
  }

  private static void erase(EventStore store) {
    assertThat(get(store.subjects().erase("ann"))).isTrue();
    assertThat(get(store.subjects().erase("bob"))).isTrue();
  }

  private static boolean hasHints(EmbeddedCassandra node) {
    return node.dataFolder()
            .resolve("hints")
            .toFile()
            .list((in, name) -> name.endsWith(".hints"))
            .length
        > 0;
  }

  private static void execute(EmbeddedCassandraCluster cassandra, String cql) {
    try (CqlSession session =
        CqlSession.builder()
            .addContactPoints(cassandra.contactPoints())
            .withLocalDatacenter(cassandra.datacenter())
            .withConfigLoader(TestConfig.driver(""))
            .build()) {
      session.execute(cql);
    }
  }

  private TestCluster start(EmbeddedCassandraCluster cassandra) throws IOException {
    String text = Base64.getEncoder().encodeToString(new byte[32]);
    MasterKey real = MasterKey.ofFile(Files.writeString(folder.resolve("master-key"), text));
    MasterKey watched =
        new MasterKey() {
          @Override
          public byte[] encrypt(byte[] key, byte[] subject) throws Exception {
            byte[] encrypted = real.encrypt(key, subject);
            encryptedKeys.put(new String(subject, ISO_8859_1), new String(encrypted, ISO_8859_1));
            return encrypted;
          }

          @Override
          public byte[] decrypt(byte[] encrypted, byte[] subject) throws Exception {
            return real.decrypt(encrypted, subject);
          }
        };
    return TestCluster.start(
        CASSANDRA,
        KEYSPACE,
        1,
        EveryNode.settings(cassandra),
        builder ->
            builder
                .serializer(JsonEventSerializer.of(Told.class))
                .encryption(watched, (type, payload) -> Optional.of(((Told) payload).person())));
  }

  private static void tell(EventStore store, String person) {
    get(store.append(AppendEventInput.of("Diary|" + person, new Told(person))));
  }

  /** Where a subject's encrypted key is: the node's number, and a folder or a table. */
  private Set<String> places(List<EmbeddedCassandra> nodes, String subject) throws IOException {
    String key = requireNonNull(encryptedKeys.get(subject));
    // The border of a compressed chunk may divide the key, but only one of its halves.
    List<String> halves = List.of(key.substring(0, 30), key.substring(30));
    Set<String> places = new TreeSet<>();
    for (int i = 0; i < nodes.size(); i++) {
      Path data = nodes.get(i).dataFolder();
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (halves.stream().anyMatch(Files.readString(file, ISO_8859_1)::contains)) {
            places.add(i + " " + place(data.relativize(file)));
          }
        }
      } catch (NoSuchFileException | UncheckedIOException compacted) {
        return places(nodes, subject);
      }
    }
    return places;
  }

  private static String place(Path file) {
    if (file.toString().contains("snapshots")) {
      return "snapshots";
    }
    return file.getName(file.startsWith("data") ? 2 : 0).toString().replaceFirst("-.*", "");
  }

  /** The operations of Cassandra that {@code nodetool} calls. */
  public interface StorageService {
    int repairAsync(String keyspace, Map<String, String> options);

    List<String> getParentRepairStatus(int repair);

    void takeSnapshot(String tag, Map<String, String> options, String... entities);

    void clearSnapshot(Map<String, Object> options, String tag, String... keyspaces);

    void forceKeyspaceFlush(String keyspace, String... tables);

    void forceKeyspaceCompaction(boolean split, String keyspace, String... tables);

    int garbageCollect(String granularity, int jobs, String keyspace, String... tables);

    void drain();
  }

  /** Does what {@code nodetool} does. The embedded Cassandra lacks libraries of that tool. */
  private void nodetool(EmbeddedCassandra node, String command) throws Exception {
    try (JMXConnector connector = jmx.connect(node.contactPoint().getAddress())) {
      StorageService storage =
          JMX.newMBeanProxy(
              connector.getMBeanServerConnection(),
              new ObjectName("org.apache.cassandra.db:type=StorageService"),
              StorageService.class);
      List<String> words = List.of(command.split(" "));
      String last = words.get(words.size() - 1);
      switch (words.get(0)) {
        case "repair" -> {
          int repair =
              storage.repairAsync(
                  words.get(words.size() - 2),
                  Map.of(
                      "columnFamilies", last,
                      "incremental", String.valueOf(!words.contains("-full")),
                      "primaryRange", String.valueOf(words.contains("-pr"))));
          await()
              .until(() ->
                  String.valueOf(storage.getParentRepairStatus(repair)).contains("COMPLETED"));
        }
        case "snapshot" -> storage.takeSnapshot(last, Map.of());
        case "clearsnapshot" -> storage.clearSnapshot(Map.of(), last);
        case "flush" -> storage.forceKeyspaceFlush(words.get(1), last);
        case "compact" -> storage.forceKeyspaceCompaction(false, words.get(1), last);
        case "garbagecollect" ->
            assertThat(storage.garbageCollect(words.get(2), 1, words.get(3), last)).isZero();
        case "drain" -> storage.drain();
        default -> throw new AssertionError("unknown command: nodetool " + command);
      }
    }
  }
}
