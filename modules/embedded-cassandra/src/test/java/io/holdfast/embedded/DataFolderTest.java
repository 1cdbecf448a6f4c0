// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * A chosen folder keeps what a node acknowledged, however the node ends. A temporary one ends with
 * its node.
 */
@Tag("tooling")
class DataFolderTest {

  private static final String QUERY = "SELECT release_version FROM system.local";

  @TempDir private Path parent;

  private EmbeddedCassandraBuilder node(Path folder) {
    EmbeddedCassandraBuilder node = EmbeddedCassandra.builder().dataFolder(folder).heap("512m");
    CheapNodes.JVM_OPTIONS.forEach(node::jvmOption);
    return node;
  }

  @Test
  void belongsToItsNextOwnerAfterASecondClose() {
    NodeFolder first = NodeFolder.open(parent);
    first.close();
    try (NodeFolder second = NodeFolder.open(parent)) {
      first.close();
      assertThatThrownBy(() -> NodeFolder.open(second.path()))
          .isInstanceOf(EmbeddedCassandraException.class)
          .hasMessageContaining("in use by another node");
    }
  }

  @Test
  @Tag("slow")
  void keepsDataAndPortsOverStopKillAndClose() throws Exception {
    Path folder = parent.resolve("it's a folder");
    InetSocketAddress contactPoint;
    try (EmbeddedCassandra node = node(folder).start()) {
      contactPoint = node.contactPoint();
      try (CqlSession session = Cql.connect(node)) {
        Cql.createTable(session, 1);
        session.execute("INSERT INTO k.t (id) VALUES (1)");
      }
      long firstPid = node.pid();
      assertHoldsItsLockAfterACollection(node);
      node.stop();
      assertThat(node.isRunning()).isFalse();
      node.restart();
      assertThat(node.pid()).isNotEqualTo(firstPid);
      assertThat(node.contactPoint()).isEqualTo(contactPoint);

      try (CqlSession session = Cql.connect(node)) {
        session.execute("INSERT INTO k.t (id) VALUES (2)");
        session.execute("CREATE TABLE k.made_before_the_kill (id int PRIMARY KEY)");
        node.kill();
      }
      assertThat(node.isRunning()).isFalse();
    }
    assertThat(folder).isDirectory();

    try (EmbeddedCassandra later = node(folder).start();
        CqlSession session = Cql.connect(later)) {
      assertThat(later.contactPoint()).isEqualTo(contactPoint);
      assertThat(Cql.ids(session)).containsExactly(1, 2);
      assertThat(session.execute("SELECT id FROM k.made_before_the_kill").all()).isEmpty();
      assertLifeOfATemporaryNodeBeside(session);
    }

    // Cassandra itself refuses this folder, which shows how its death at start is reported.
    assertThatThrownBy(() -> node(folder).clusterName("another").start())
        .isInstanceOfSatisfying(
            EmbeddedCassandraException.class,
            e -> assertThat(e.reason()).isEqualTo(Reason.NODE_DIED))
        .hasMessageContaining("ended with status")
        .hasMessageContaining("Saved cluster name holdfast != configured name another");
  }

  /** A second node lives beside the first until it dies, which is reported. Its folder goes. */
  private static void assertLifeOfATemporaryNodeBeside(CqlSession first) {
    Path folder;
    ListAppender<ILoggingEvent> reports = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(EmbeddedCassandra.class);
    logger.addAppender(reports);
    reports.start();
    try (EmbeddedCassandra other =
        EmbeddedCassandra.builder().address("127.0.0.77").heap("512m").disposable().start()) {
      folder = other.dataFolder();
      try (CqlSession second = Cql.connect(other)) {
        assertThat(first.execute(QUERY).one()).isNotNull();
        assertThat(second.execute(QUERY).one()).isNotNull();
        assertThat(second.execute("SELECT peer FROM system.peers").all()).isEmpty();
      }
      long pid = other.pid();
      ProcessHandle.of(pid).orElseThrow().destroyForcibly();

      await().until(() -> !other.isRunning());
      await().until(() -> other.onDeath().getNow(0) == 137);
      await()
          .untilAsserted(() ->
              assertThat(reports.list)
                  .extracting(ILoggingEvent::getFormattedMessage)
                  .anySatisfy(report ->
                      assertThat(report)
                          .contains("127.0.0.77", "ended by itself with status 137")
                          .contains("End of its log")));
      assertThat(ProcessHandle.of(pid)).isEmpty();
      assertThatThrownBy(other::pause)
          .isInstanceOfSatisfying(
              EmbeddedCassandraException.class,
              e -> assertThat(e.reason()).isEqualTo(Reason.WRONG_STATE));
    }
    logger.detachAppender(reports);
    assertThat(folder).doesNotExist();
  }

  private static void assertHoldsItsLockAfterACollection(EmbeddedCassandra node) throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    assertThat(new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.run").start().waitFor())
        .isZero();
    try (FileChannel file =
        FileChannel.open(node.dataFolder().resolve("node.lock"), StandardOpenOption.WRITE)) {
      assertThat(file.tryLock()).isNull();
    }
  }
}
