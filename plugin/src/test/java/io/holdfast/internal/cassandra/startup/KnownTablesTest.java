// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownTablesTest {
  private static final String TABLE =
      """
      CREATE TABLE shop.settings (
          name text PRIMARY KEY,
          value text
      ) WITH ID = 5bc52802-de25-35ed-aeab-188eecebb090
          AND additional_write_policy = '99p'
          AND speculative_retry = '99p';\
      """;

  private static ServerSettings with(String address, String table) {
    return new ServerSettings(address, true, Map.of("settings", table), Optional.empty());
  }

  private static ServerSettings failing(String failure) {
    return new ServerSettings("b", true, Map.of(), Optional.of(failure));
  }

  private static Optional<String> beside(ServerSettings other) {
    return KnownTables.difference(List.of(with("a", TABLE), other), Set.of());
  }

  @Test
  void waitsForTheSameIdAndColumns() {
    String differs = "'settings' has different ids or columns on [a, b]";
    assertThat(beside(with("b", TABLE.replace("5bc5", "6bc5")))).contains(differs);
    assertThat(beside(with("b", TABLE.replace("value text", "note text,\n    value text"))))
        .contains(differs);
  }

  @Test
  void waitsForANodeThatLacksTheKeyspaceOrATable() {
    assertThat(beside(failing("InvalidQueryException: 'shop' not found in keyspaces")))
        .contains("b does not know 'settings'");
    assertThat(KnownTables.difference(List.of(with("a", TABLE)), Set.of("events")))
        .contains("a does not know 'events'");
  }

  @Test
  void waitsNeitherForADeadNodeNorForTheOptionsOfAnotherRelease() {
    assertThat(beside(failing("java.util.concurrent.TimeoutException"))).isEmpty();
    assertThat(beside(with("b", TABLE.replace(";", "\n    AND memtable = 'default';")))).isEmpty();
  }
}
