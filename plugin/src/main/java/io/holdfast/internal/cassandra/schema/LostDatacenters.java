// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import io.holdfast.internal.reserved.SettingsKeys;
import java.util.Locale;
import java.util.Map;

/** The data centres that an operator has given up. Their rows must never come back. */
public final class LostDatacenters {
  private LostDatacenters() {}

  public static boolean hasNodes(CqlSession session, String datacenter) {
    return session.getMetadata().getNodes().values().stream()
        .anyMatch(node -> datacenter.equals(node.getDatacenter()));
  }

  /**
   * Refuses a start if the cluster has nodes of a data centre that was given up.
   *
   * @param stored the rows of the table {@code settings}, by name
   */
  static void refuseLost(CqlSession session, String keyspace, Map<String, String> stored) {
    stored.forEach((name, time) -> {
      if (name.startsWith(SettingsKeys.LOST_DATACENTER)
          && hasNodes(session, name.substring(SettingsKeys.LOST_DATACENTER.length()))) {
        throw new IllegalStateException(
            String.format(
                Locale.ROOT,
                "keyspace '%s' gave up the data centre '%s' at %s, but the cluster has nodes of it."
                    + " Their old rows would mix with newer events. Stop and remove these nodes,"
                    + " and run `holdfast verify`. If all of them were wiped before they"
                    + " started, run instead: DELETE FROM %1$s.settings WHERE name = '%s' IF"
                    + " EXISTS",
                keyspace,
                name.substring(SettingsKeys.LOST_DATACENTER.length()),
                time,
                name));
      }
    });
  }
}
