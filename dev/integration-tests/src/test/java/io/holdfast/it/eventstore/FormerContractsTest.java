// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.eventstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Release;
import io.holdfast.test.ReleasedSuite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the contract, guide, journal and query tests of the releases against this build; see {@link
 * ReleasedSuite}.
 */
class FormerContractsTest {
  private static final Path FIXTURE =
      Path.of("src/test/java/io/holdfast/it/fixtures/SingleTries.java");
  private static final String CONTRACTS =
      ".*\\.(\\w+(Guide|Example)|(EventStore|PersistentActor)TakeOver|(Cluster|InMemory)EventStore|(InMemory)?Erasure"
          + "|(InMemory|Durable)Subscription|MutableStates|FormerApi|H2ReadModel)Test";
  private static final String JOURNAL_AND_QUERIES = ".*\\.it\\.(journal|query)\\.\\w+Test";

  private static ReleasedSuite suite(Release release) {
    return new ReleasedSuite(
        release, "integration-tests", List.of(CONTRACTS, JOURNAL_AND_QUERIES), List.of(FIXTURE));
  }

  /** {@code H2ReadModelTest} runs the whole {@code ReadModelContract}. */
  @Test
  @Tag("released")
  void theFastOnesOfTheLatestReleaseDifferOnlyAsListed() throws Exception {
    assertThat(suite(Release.latest()).surprisesWithSlowTestsOf(".*H2ReadModelTest")).isEmpty();
  }

  @ParameterizedTest
  @Tag("exhaustive")
  @MethodSource("io.holdfast.test.ReleasedSuite#releases")
  void differOnlyAsListed(Release release) throws Exception {
    assertThat(suite(release).surprises()).isEmpty();
  }
}
