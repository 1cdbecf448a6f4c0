// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.test.Release;
import io.holdfast.testkit.CassandraExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Records that cannot share a keyspace of {@link KeptKeyspacesTest}, or that a release's keyspace
 * there lacks. Each file is named {@code VERSION-COMMIT.SITUATION.cql}, and never changes.
 */
@Tag("slow")
@Tag("cli")
class KeptSituationsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private static final Path KEPT = Path.of("src/test/resources/kept/situations");

  private static final Map<String, Function<KeptScene, KeptPart>> SITUATIONS =
      Map.ofEntries(
          Map.entry("crash", KeptCrash::new),
          Map.entry("drop", KeptDrops::new),
          Map.entry("dropped-table", scene -> new KeptDamage(scene, KeptDamage.Kind.DROPPED)),
          Map.entry("gone-back", scene -> new KeptDamage(scene, KeptDamage.Kind.GONE_BACK)),
          Map.entry("loaded-backup", scene -> new KeptRestore(scene, /* hasReturned= */ false)),
          Map.entry("outage", KeptOutage::new),
          Map.entry("payloads", KeptPayloads::new),
          Map.entry("restored", scene -> new KeptRestore(scene, /* hasReturned= */ true)),
          Map.entry("retention", KeptRetention::new),
          Map.entry("truncated-table", scene -> new KeptDamage(scene, KeptDamage.Kind.TRUNCATED)),
          Map.entry("waiting", KeptCheckouts::new),
          Map.entry("widespread-loss", scene -> new KeptDamage(scene, KeptDamage.Kind.WIDESPREAD)));

  @TempDir private Path folder = Path.of("");

  static List<String> kept() throws IOException {
    try (Stream<Path> files = Files.list(KEPT)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  /** Since 667276215, the keyspace of a release has the waiting events itself. */
  static List<String> situations() {
    return SITUATIONS.keySet().stream().filter(it -> !it.equals("waiting")).sorted().toList();
  }

  private static KeptPart partOf(String situation, KeptScene scene) {
    return requireNonNull(SITUATIONS.get(situation), situation).apply(scene);
  }

  @Test
  void hasEachSituationOfTheLatestRelease() throws IOException {
    for (String situation : situations()) {
      assertThat(kept())
          .anyMatch(file -> file.endsWith("-%s.%s.cql".formatted(Release.latest(), situation)));
    }
  }

  @ParameterizedTest
  @MethodSource("situations")
  @EnabledIfSystemProperty(named = "holdfast.test.keep", matches = ".+")
  void keepsTheSituationOfThisBuild(String situation) throws Exception {
    String commit = System.getProperty("holdfast.test.keep");
    Path file = KEPT.resolve("%s-%s.%s.cql".formatted(Schema.VERSION, commit, situation));
    assertThat(file).doesNotExist();
    KeptScene scene = KeptScene.empty(CASSANDRA, folder, commit);
    partOf(situation, scene).write();
    KeptKeyspace.save(CASSANDRA.session(), scene.tool().keyspace(), file);
  }

  @ParameterizedTest
  @MethodSource("kept")
  void opensAndGoesOn(String file) throws Exception {
    KeptScene scene = KeptScene.load(CASSANDRA, KEPT.resolve(file), folder);
    partOf(file.substring(file.indexOf('.') + 1, file.lastIndexOf('.')), scene).assertGoesOn();
    scene.run("verify", "--pause=1");
  }
}
