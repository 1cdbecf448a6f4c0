// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Release;
import io.holdfast.test.ReleasedSuite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the HTTP tests of the releases against this build; see {@link ReleasedSuite}. */
class FormerHttpSuitesTest {
  private static final Path FIXTURE =
      Path.of("src/test/java/io/holdfast/console/internal/http/InMemoryNode.java");
  private static final String CLASSES = ".*\\.http\\.\\w+Test";

  /** These tests are slow only because their nodes are processes. */
  private static final String API = ".*\\.(Api|DamageApi)Test";

  private static ReleasedSuite suite(Release release) {
    return new ReleasedSuite(release, "sample-app", List.of(CLASSES), List.of(FIXTURE), List.of());
  }

  @Test
  @Tag("released")
  void theFastOnesOfTheLatestReleaseDifferOnlyAsListed() throws Exception {
    assertThat(suite(Release.latest()).surprisesWithSlowTestsOf(API)).isEmpty();
  }

  @ParameterizedTest
  @Tag("exhaustive")
  @MethodSource("io.holdfast.test.ReleasedSuite#releases")
  void differOnlyAsListed(Release release) throws Exception {
    assertThat(suite(release).surprises()).isEmpty();
  }
}
