// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * Publishes 5,000 small events with the client on its class path, and prints that one's version.
 */
final class BurstNode {
  static final int EVENTS_OF_A_STREAM = 625;

  private BurstNode() {}

  /** The arguments are the broker's address and the topic. */
  public static void main(String[] arguments) {
    try {

      EventStore store = InMemoryEventStore.of(Orders.Noted.class);
      Orders.append(store, 1, EVENTS_OF_A_STREAM);
      KafkaPublisher publisher = new Topic(arguments[0], arguments[1], 0).publisher();
      Patience.get(
          publisher.start(store, DurableSubscription.named("burst")).awaitCaughtUp(Patience.LIMIT));
      System.out.println("published with " + clientVersion());
    } catch (Exception e) {
      System.out.println(e);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private static String clientVersion() throws IOException {
    Properties client = new Properties();
    try (InputStream file =
        ClassLoader.getSystemResourceAsStream("kafka/kafka-version.properties")) {
      client.load(file);
    }
    return client.getProperty("version");
  }
}
