// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.sample.DemoMain;
import io.holdfast.sample.common.Commands;
import io.holdfast.sample.common.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./demo node}. */
class NodeCommandTest {
  /** No cluster is named, so even a node that passes this check ends before it binds a port. */
  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, '', set holdfast.sample.http.token",
    "0.0.0.0, secret, Which cluster to join",
    "127.0.0.1, '', Which cluster to join"
  })
  void needsATokenOutsideLoopback(String host, String token, String error, @TempDir Path folder)
      throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            include classpath("application.conf")
            holdfast.sample.http { host = "%s", token = "%s" }
            """
                .formatted(host, token));
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Console console = new Console(new PrintStream(printed, true, UTF_8), 0);
    assertThat(DemoMain.run(console, "node", "--config=" + file)).isNotZero();
    assertThat(printed.toString(UTF_8)).contains(error);
  }

  @Test
  void refusesUnknownSettings(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            """
            include classpath("application.conf")
            pekko.remote.artery.canonical.hostname = "127.0.0.1"
            pekko.coordinated-shutdown.exit-jvm = off
            holdfast { journal.fencing = off, feed.settle-delay = 2 s }
            """);
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      int exitCode =
          DemoMain.run(
              new Console(new PrintStream(printed, true, UTF_8), 0),
              "node",
              "--config=" + file,
              "--port=0",
              "--seed-nodes=" + address,
              "--contact-points=" + address);
      assertThat(exitCode).isEqualTo(Commands.FAILED);
    }
    assertThat(printed.toString(UTF_8))
        .contains(
            "holdfast.journal.fencing: there is no such setting",
            "the nearest is holdfast.advanced.feed.settle-delay");
  }
}
