// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;

class CassandraEventStoreTest {
  private static Config pekko(String application) {
    Config loaded = ConfigFactory.load(ConfigFactory.parseString(application).atKey("pekko"));
    return CassandraEventStore.settings(loaded).getConfig("pekko");
  }

  @Test
  void keepsTheApplicationsSettingsButJoinsNoCluster() {
    Config own = pekko("loglevel = INFO, cluster { gossip-interval = 2 s, seed-nodes = [other] }");

    assertThat(pekko("").getString("loglevel")).isEqualTo("WARNING");
    assertThat(own.getString("loglevel")).isEqualTo("INFO");
    assertThat(own.getDuration("cluster.gossip-interval")).hasSeconds(2);
    assertThat(own.getStringList("cluster.seed-nodes")).isEmpty();
  }
}
