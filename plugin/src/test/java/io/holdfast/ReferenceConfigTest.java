// SPDX-License-Identifier: Apache-2.0
package io.holdfast;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import io.holdfast.eventstore.EventStore;
import io.holdfast.internal.settings.Section;
import java.lang.reflect.Method;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code reference.conf} has every key that is read, and no other. Where a class that reads
 * settings is added, {@link #readAll} must call it.
 */
class ReferenceConfigTest {
  private static final Config ALL = ConfigFactory.load();

  private static final String REQUEST_TIMEOUT =
      "datastax-java-driver.profiles.holdfast.basic.request.timeout";

  /** The sections that Pekko reads too, and what has its own keys of such a section. */
  private static final Map<String, String> READ_BY_PEKKO =
      Map.of(
          "holdfast.journal",
          "pekko.persistence.journal-plugin-fallback",
          "holdfast.query",
          "pekko.persistence.journal-plugin-fallback",
          "holdfast.snapshot-store",
          "pekko.persistence.snapshot-store-plugin-fallback",
          // It has the key of the class, which all plugins have.
          "holdfast.durable-state-store",
          "pekko.persistence.journal-plugin-fallback",
          "holdfast.journal-dispatcher",
          "pekko.actor.default-dispatcher",
          "holdfast.stream-dispatcher",
          "pekko.actor.default-dispatcher");

  private final ReadSettings settings = new ReadSettings(ALL);

  @BeforeEach
  void readAll() throws Exception {
    Config root = settings.root();
    read("io.holdfast.internal.cassandra.session.CassandraSettings", root, "holdfast");
    read(
        "io.holdfast.internal.journal.JournalSettings",
        Section.of(root, "holdfast"),
        Section.of(root, "holdfast.journal"),
        100_000);
    read(
        "io.holdfast.internal.journal.SnapshotStoreSettings",
        Section.of(root, "holdfast.snapshot-store"));
    read(
        "io.holdfast.internal.journal.states.DurableStateStoreSettings",
        Section.of(root, "holdfast.durable-state-store"));
    read("io.holdfast.internal.query.QuerySettings", Section.of(root, "holdfast"));
    read("io.holdfast.internal.feed.common.FeedSettings", Section.of(root, "holdfast"));
    read("io.holdfast.internal.feed.summary.SummarySettings", Section.of(root, "holdfast"));
    read("io.holdfast.internal.journal.HealthCheckSettings", root);
    read("io.holdfast.internal.journal.RecoverySettings", Section.of(root, "holdfast"));
    read("io.holdfast.internal.journal.DeletionSettings", Section.of(root, "holdfast"));
    read(
        "io.holdfast.internal.subscription.node.SubscriptionSettings",
        Section.of(root, "holdfast.subscription"));
    read("io.holdfast.internal.entity.EventStoreSettings", root);
  }

  /** Calls the method {@code of} that takes such arguments. */
  private static void read(String settingsClass, Object... arguments) throws Exception {
    Method of =
        Arrays.stream(Class.forName(settingsClass).getDeclaredMethods())
            .filter(method -> method.getName().equals("of") && takes(method, arguments))
            .findFirst()
            .orElseThrow();
    of.setAccessible(true);
    of.invoke(null, arguments);
  }

  private static boolean takes(Method method, Object... arguments) {
    Class<?>[] types = method.getParameterTypes();
    return types.length == arguments.length
        && IntStream.range(0, types.length)
            .allMatch(i -> types[i] == int.class || types[i].isInstance(arguments[i]));
  }

  /** The keys of our own {@code reference.conf} alone. */
  private static Set<String> referenceKeys() throws Exception {
    URI classes = EventStore.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    Set<String> keys = new TreeSet<>();
    addKeys(
        ConfigFactory.parseURL(classes.resolve("reference.conf").toURL()).getObject("holdfast"),
        "holdfast.",
        keys);
    return keys;
  }

  /** A section that has no keys by default counts as a key. */
  private static void addKeys(ConfigObject section, String path, Set<String> keys) {
    section.forEach((key, value) -> {
      if (value instanceof ConfigObject inner && !inner.isEmpty()) {
        addKeys(inner, path + key + ".", keys);
      } else {
        keys.add(path + key);
      }
    });
  }

  @Test
  void everyKeyThatIsReadIsInTheReference() throws Exception {
    Set<String> reference = referenceKeys();
    assertThat(settings.paths())
        .filteredOn(path -> path.startsWith("holdfast."))
        .allMatch(path -> reference.stream().anyMatch(key -> isAt(path, key)), "is explained");
  }

  @Test
  void everyKeyOfTheReferenceIsRead() throws Exception {
    assertThat(referenceKeys())
        .allMatch(
            key ->
                settings.paths().stream().anyMatch(path -> isAt(path, key)) || isReadByPekko(key),
            "is read");
  }

  /** A shorter time-out must end first, so that its message reaches the caller. */
  @ParameterizedTest
  @CsvSource({
    "holdfast.cassandra.connect.timeout, 3, holdfast.event-store.append-timeout",
    "holdfast.cassandra.connect.timeout, 1, holdfast.event-store.read-timeout",
    "holdfast.cassandra.connect.timeout, 1, holdfast.journal.recovery-event-timeout",
    "holdfast.cassandra.connect.timeout, 1, holdfast.journal.circuit-breaker.call-timeout",
    "holdfast.cassandra.connect.timeout, 1, holdfast.snapshot-store.circuit-breaker.call-timeout",
    "holdfast.cassandra.connect.recovery-timeout, 1, holdfast.journal.circuit-breaker.call-timeout",
    "holdfast.cassandra.connect.recovery-timeout, 1, holdfast.snapshot-store.circuit-breaker.call-timeout",
    "holdfast.cassandra.connect.recovery-timeout, 1, holdfast.durable-state-store.recovery-timeout",
    "holdfast.cassandra.connect.timeout, 1, holdfast.durable-state-store.recovery-timeout",
    "holdfast.event-store.cluster-timeout, 1, holdfast.event-store.read-timeout",
    "holdfast.feed.poll-interval, 1, holdfast.advanced.feed.hinted-poll-interval",
    "holdfast.subscription.poll-interval, 1, holdfast.subscription.heartbeat-interval",
    "REQUEST, 3, holdfast.event-store.append-timeout",
    "REQUEST, 3, holdfast.journal.recovery-event-timeout",
    "REQUEST, 3, holdfast.journal.circuit-breaker.call-timeout",
    "REQUEST, 3, holdfast.snapshot-store.circuit-breaker.call-timeout",
    "REQUEST, 3, holdfast.durable-state-store.write-timeout",
    "REQUEST, 3, holdfast.durable-state-store.recovery-timeout",
  })
  void noDefaultContradictsAnother(String shorter, int times, String longer) {
    String path = shorter.replace("REQUEST", REQUEST_TIMEOUT);
    assertThat(ALL.getDuration(longer))
        .isGreaterThanOrEqualTo(ALL.getDuration(path).multipliedBy(times));
  }

  /** These limit how long a caller waits to be told that Cassandra or the cluster is missing. */
  @ParameterizedTest
  @CsvSource({"holdfast.cassandra.connect.timeout", "holdfast.event-store.cluster-timeout"})
  void aFailedStartIsReportedWithinFiveSeconds(String path) {
    assertThat(ALL.getDuration(path)).isLessThan(Duration.ofSeconds(5));
  }

  /** Whether the key is the path, or in the section that was read as a whole. */
  private static boolean isAt(String path, String key) {
    return key.equals(path) || (path.endsWith(".") && key.startsWith(path));
  }

  private static boolean isReadByPekko(String key) {
    return key.endsWith("-dispatcher.mailbox-type")
        || READ_BY_PEKKO.entrySet().stream()
            .filter(section -> key.startsWith(section.getKey() + "."))
            .map(section -> section.getValue() + key.substring(section.getKey().length()))
            .anyMatch(ALL::hasPath);
  }
}
