// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.mistakes;

import static io.holdfast.cli.Application.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Application;
import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.EventStore;
import io.holdfast.serialization.MasterKey;
import io.holdfast.testkit.CassandraExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code redact} reports no success while the service still reads a secret that it has found. */
@Tag("slow")
@Tag("cli")
class RemainingSecretsTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();

  private final Scene scene = new Scene(CASSANDRA);

  @Test
  void inAnEncryptedEvent(@TempDir Path folder) throws Exception {
    Path key =
        Files.writeString(folder.resolve("key"), Base64.getEncoder().encodeToString(new byte[32]));
    try (Application node = scene.start()) {
      EventStore store =
          EventStore.builder(node.system())
              .encryption(MasterKey.ofFile(key), (type, payload) -> Optional.of("ann"))
              .redaction((type, payload) -> Optional.of(Map.of("note", "hunter2")))
              .start();
      get(
          store.append(
              AppendEventInput.of("a", "Noted", Map.of("name", "Ann Lee", "note", "hunter2"))));
    }
    Path secret = Files.writeString(folder.resolve("secret"), "hunter2");
    String redact = "redact --binary --apply -y --secret-file=" + secret;
    assertThat(scene.run(1, redact).out()).containsPattern("REMAINS in +event 1 .*encrypted");

    Path hidden = Files.writeString(folder.resolve("hidden"), "Ann Lee");
    assertThat(scene.run(1, "redact --secret-file=" + hidden).out())
        .contains("1 encrypted payload was not searched", "--skip-encrypted");
    scene.run(0, "redact --skip-encrypted --secret-file=" + hidden);

    scene.run(0, "erase ann -y");
    assertThat(scene.run(0, redact).out()).contains("rewrite the event");
  }

  @Test
  void withOtherLineBreaks(@TempDir Path folder) throws Exception {
    try (Application node = scene.start()) {
      for (String key : List.of("BEGIN\nk3y\nEND", "BEGIN\r\nk3y\r\nEND", "BEGIN\rk3y\nEND")) {
        get(node.store().append(AppendEventInput.of("a", "Noted", Map.of("key", key))));
      }
    }
    Path secret = Files.writeString(folder.resolve("secret"), "BEGIN\r\nk3y\r\nEND\r\n");
    scene.run(0, "redact --apply -y --secret-file=" + secret);
    assertThat(scene.run(0, "stream export a").out().lines())
        .hasSize(3)
        .allMatch(line -> line.contains("{\"key\":\"***\"}"));
  }
}
