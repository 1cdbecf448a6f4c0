// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.DriverException;
import com.typesafe.config.ConfigFactory;
import io.holdfast.eventstore.SingleNode;
import io.holdfast.eventstore.TypedStreams;
import io.holdfast.eventstore.UnavailableException;
import io.holdfast.it.fixtures.Page;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import io.holdfast.test.TcpRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both procedures of the manual, under load. The connections break after each change. */
@Tag("slow")
@Tag("store")
class PasswordRotationTest {
  record Counted(int number) {}

  @TempDir private static Path folder;
  private static SecuredCassandra cassandra;

  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean isCut;

  @BeforeAll
  static void startCassandra() throws Exception {
    cassandra = new SecuredCassandra(folder);
    cassandra.execute(
        """
        CREATE ROLE blue WITH LOGIN = true AND SUPERUSER = true AND PASSWORD = 'first'
        CREATE ROLE green WITH LOGIN = true AND SUPERUSER = true AND PASSWORD = 'second'
        """);
  }

  @AfterAll
  static void stopCassandra() {
    cassandra.close();
  }

  @Test
  void failsNoAppendAndNewConnectionsUseTheNewFiles() throws Exception {
    write("blue", "first");
    try (TcpRelay relay = TcpRelay.start(cassandra.node.contactPoint(), this::counted);
        SingleNode node = start(relay.port())) {
      TypedStreams<Counted> streams = node.store().streams("Counter", Counted.class);
      try (Load load =
          new Load(4, Duration.ofMillis(1), (client, number) -> append(streams, client, number))) {
        load.awaitProgress();

        write("green", "second");
        changePassword("blue", "retired");
        load.awaitProgress();
        isCut = true;
        relay.cut();
        load.awaitProgress();
        isCut = false;

        changePassword("green", " thïrd ");
        load.awaitProgress();
        int before = connections.get();
        isCut = true;
        relay.cut();
        // The pool and the control connection try once each, so a third attempt follows a refusal.
        await().until(() -> connections.get() > before + 2);
        write("green", " thïrd ");
        load.awaitProgress();
        isCut = false;
        load.awaitProgress();

        List<Integer> counts = load.finish();
        for (int client = 0; client < counts.size(); client++) {
          assertThat(Patience.get(streams.read("c" + client)).payloads())
              .isEqualTo(IntStream.range(0, counts.get(client)).mapToObj(Counted::new).toList());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          password = first        | set password-file, and remove password
          username = blue         | set either username-file or username
          password-file = missing | password-file = missing: must be a readable file
          unchanged = true        | the file is empty
          """)
  void aStartNamesTheMistake(String setting, String remedy) throws Exception {
    write("blue", "");
    String settings = provider() + "datastax-java-driver.advanced.auth-provider." + setting;
    assertThatThrownBy(() -> cassandra.session(settings).build().close())
        .hasMessageContaining(remedy);
  }

  /** A call may be unavailable only while the test has cut all connections to Cassandra. */
  private void append(TypedStreams<Counted> streams, int client, int number) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .ignoreExceptionsMatching(
            failure -> isCut && failure.getCause() instanceof UnavailableException)
        .untilAsserted(
            () -> Patience.get(streams.append("c" + client, number, new Counted(number))));
  }

  /** Cassandra refuses a change within seconds of the previous one. */
  private static void changePassword(String role, String password) {
    await()
        .ignoreExceptionsInstanceOf(DriverException.class)
        .untilAsserted(() ->
            cassandra.execute("ALTER ROLE %s WITH PASSWORD = '%s'".formatted(role, password)));
  }

  private TcpRelay.Connection counted() {
    connections.incrementAndGet();
    return TcpRelay.Connection.plain();
  }

  private static void write(String username, String password) throws IOException {
    Files.writeString(folder.resolve("username"), username);
    Files.writeString(folder.resolve("password"), password + "\n");
  }

  private static String provider() {
    List<Page.Block> blocks = Page.ofDocs("operations/deploying.md").blocks("hocon");
    return blocks.get(blocks.size() - 1).code().replace("/secrets/cassandra", "\"" + folder + "\"");
  }

  private static SingleNode start(int port) {
    return SingleNode.builder("127.0.0.1:" + port, "shop")
        .settings(
            ConfigFactory.parseString(cassandra.tls + provider()).withFallback(TestConfig.PATIENT))
        .store(store -> store.serializer(JsonEventSerializer.of(Counted.class)))
        .start();
  }
}
