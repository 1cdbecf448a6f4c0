// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Release;
import io.holdfast.test.ReleasedSuite;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the starter's tests of the releases against this build; see {@link ReleasedSuite}. */
class FormerStarterSuitesTest {
  /** The baselines of a release refuse each addition, and its metadata tool is not in the jar. */
  private static final String CLASSES = ".*\\.(?!Released|Former|SettingsMetadata)\\w+Test";

  private static ReleasedSuite suite(Release release) {
    return new ReleasedSuite(
        release, "spring-boot-starter", List.of(CLASSES), List.of(), List.of());
  }

  @Test
  @Tag("released")
  void theFastOnesOfTheLatestReleaseDifferOnlyAsListed() throws Exception {
    assertThat(suite(Release.latest()).surprisesInFastTests()).isEmpty();
  }

  @ParameterizedTest
  @Tag("exhaustive")
  @MethodSource("io.holdfast.test.ReleasedSuite#releases")
  void differOnlyAsListed(Release release) throws Exception {
    assertThat(suite(release).surprises()).isEmpty();
  }
}
