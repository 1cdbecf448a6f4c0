// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.store;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.KeyspaceCommand;
import io.holdfast.cli.common.Table;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

@Command(name = "show", description = "Shows each setting with its meaning.")
final class SettingsShowCommand extends KeyspaceCommand {
  record Setting(String name, String value, String meaning) {}

  private static final Map<String, String> MEANINGS =
      Map.of(
          "schema-version",
          "the version of the tables",
          "partition-size",
          "the most events in a partition of the table events; never changes",
          "consistency",
          "whose majority answers each request: all replicas, or those of one data centre",
          "local-datacenter",
          "the data centre whose replicas count",
          "feed",
          "whether nodes log what they write, for the feed and for subscriptions",
          "store-id",
          "the name of the keyspace in offsets of the feed",
          SettingsKeys.KNOWN_COMMIT,
          "a transaction that each start looks up, to notice a lost table",
          "fencing",
          "always on; keeps out any node that would write without the fence");

  private static String meaning(String name) {
    if (name.startsWith(SettingsKeys.ORIGIN)) {
      return "the partition size and the table with which this id was first used";
    } else if (name.startsWith(SettingsKeys.LOST_WRITES)) {
      return "writes that were lost when the store went back in time; nodes refuse all streams";
    } else if (name.startsWith(SettingsKeys.WIDESPREAD_LOSS)) {
      return "lost writes that were a large share of a sample; nodes refuse all streams";
    } else if (name.startsWith(SettingsKeys.DAMAGE)) {
      return "streams that lack a write, and removed tables; nodes refuse them unless the loss is accepted";
    }
    return name.startsWith(SettingsKeys.LOST_DATACENTER)
        ? "when this data centre was given up; its nodes must not return"
        : MEANINGS.getOrDefault(name, "unknown to this version");
  }

  @Override
  protected boolean onlyDiagnoses() {
    return true;
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    List<Setting> settings =
        new TreeMap<>(keyspace.settings())
            .entrySet().stream()
                .map(row -> new Setting(row.getKey(), row.getValue(), meaning(row.getKey())))
                .toList();
    Table table = Table.of("NAME", "VALUE", "MEANING");
    settings.forEach(setting -> table.row(setting.name(), setting.value(), setting.meaning()));
    print(settings, table::print);
    return ExitCode.FINE;
  }
}
