// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.test.Release;
import io.holdfast.test.ReleasedSuite;
import io.holdfast.test.ReleasedSuite.Race;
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
          + "|(InMemory|Durable)Subscription|MutableStates|FormerApi|H2ReadModel"
          + "|Redaction|Workflows(InMemory|OnCassandra))Test";
  private static final String JOURNAL = ".*\\.it\\.journal\\.\\w+Test";
  private static final String QUERIES = ".*\\.it\\.query\\.\\w+Test";
  private static final Release VERSION_10 = new Release("a7b76198");

  /** {@code FeedOffset.since} takes whole milliseconds, and a write may take less than one. */
  private static final Race SAME_MILLISECOND =
      new Race(
          "io/holdfast/it/query/FeedTest.java",
          "store(\"early-too\", 1, 3);",
          """
          store("early-too", 1, 3);
          long lastEarly = System.currentTimeMillis();
          await().until(() -> System.currentTimeMillis() > lastEarly);
          """);

  /** Tests let one request time out to see a failure, and race with its retry otherwise. */
  private static final Race RETRIED_TIMEOUT =
      new Race(
          "io/holdfast/it/fixtures/CqlGate.java",
          "    holdfast {\n",
          "    holdfast {\n      cassandra.retry-timeout = off\n");

  /** The test counts batches, and the copies of several log rows may share one. */
  private static final Race BATCHED_COPIES =
      new Race(
          "io/holdfast/it/journal/GroupedWritesTest.java",
          "QueryLog.SETTING + \"\\n\" + settings",
          "QueryLog.SETTING + \"\\nholdfast.feed.copies = off\\n\" + settings");

  /** Not a race: these tests need any invalid name. A listed difference covers the capitals. */
  private static final Race INVALID_KEYSPACE =
      new Race(
          "io/holdfast/it/journal/StartFailuresTest.java", "keyspace = Upper", "keyspace = a-b");

  /** Not a race: the listed tests of this class fail before they have undone their changes. */
  private static final Race SHARED_KEYSPACE =
      new Race(
          "io/holdfast/it/journal/SchemaCheckTest.java",
          """
          private String keyspace = SHARED;

            @BeforeAll
            static void createShared() {
              storeOne(SHARED);
            }
          """,
          """
          private String keyspace = CASSANDRA.newKeyspaceName();

          @org.junit.jupiter.api.BeforeEach
          void createOwn() {
            storeOne(keyspace);
          }
          """);

  /** Not a race: the gate selects statements by their text, to which this build adds an option. */
  private static Race withoutTimeToLive(String file, String cql) {
    return new Race(
        "io/holdfast/it/fixtures/" + file,
        cql + ");",
        cql + ".replaceAll(\" TTL 0 AND| USING TTL 0(?! AND)\", \"\"));");
  }

  private static ReleasedSuite suite(Release release, String... classes) {
    return new ReleasedSuite(
        release,
        "integration-tests",
        List.of(classes),
        List.of(FIXTURE),
        List.of(
            SAME_MILLISECOND,
            RETRIED_TIMEOUT,
            BATCHED_COPIES,
            INVALID_KEYSPACE,
            SHARED_KEYSPACE,
            withoutTimeToLive("CqlStatements.java", ".cqlQuery"),
            withoutTimeToLive("CqlStatements.java", "frame.stream(), frame.query()")));
  }

  /** {@code H2ReadModelTest} runs the whole {@code ReadModelContract}. */
  @Test
  @Tag("released")
  void theFastOnesOfTheLatestReleaseDifferOnlyAsListed() throws Exception {
    ReleasedSuite suite = suite(Release.latest(), CONTRACTS, JOURNAL + "|" + QUERIES);
    assertThat(suite.surprisesWithSlowTestsOf(".*H2ReadModelTest")).isEmpty();
  }

  /** Many slow journal and query tests expect the tables of their release's schema version. */
  @ParameterizedTest
  @Tag("exhaustive")
  @MethodSource("io.holdfast.test.ReleasedSuite#releases")
  void differOnlyAsListed(Release release) throws Exception {
    boolean hasVersion10 = Release.RECENT.indexOf(release) >= Release.RECENT.indexOf(VERSION_10);
    // Early releases make a keyspace for each test. One Cassandra has no heap for them all.
    ReleasedSuite suite = suite(release, CONTRACTS, JOURNAL, QUERIES);
    assertThat(suite.surprisesWithSlowTestsOf(hasVersion10 ? ".*" : CONTRACTS)).isEmpty();
  }
}
