// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.embedded.EmbeddedCassandra;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** The Cassandra of {@link StoreType#EMBEDDED_CASSANDRA}. No other class needs its artifact. */
final class DevelopmentCassandra implements AutoCloseable {
  private static final String SPRING_CONTACT_POINTS = "spring.cassandra.contact-points";
  private static final String DRIVER = "datastax-java-driver.basic.";

  private final EmbeddedCassandra cassandra;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * Blocks until Cassandra answers.
   *
   * @param config the settings of the actor system
   */
  DevelopmentCassandra(String folder, Config config, Environment environment) {
    refuseDeployment(config, environment);
    if (!ClassUtils.isPresent(
        "io.holdfast.embedded.EmbeddedCassandra", getClass().getClassLoader())) {
      throw refusal("needs io.holdfast:holdfast-embedded-cassandra on the class path");
    }
    cassandra = EmbeddedCassandra.startForDevelopment(folder);
    // At the JVM's end, all shutdown hooks run at once, and the application's stop still writes.
    if (environment.getProperty("spring.main.register-shutdown-hook", Boolean.class, true)) {
      EmbeddedCassandra.keepAllUntil(closed);
    }
  }

  /** With a forgotten property, a deployed application would store its events in a local folder. */
  private static void refuseDeployment(Config config, Environment environment) {
    refuseIf(
        Binder.get(environment).bind(SPRING_CONTACT_POINTS, String[].class).isBound(),
        SPRING_CONTACT_POINTS);
    refuseIf(environment.containsProperty("spring.cassandra.config"), "spring.cassandra.config");
    refuseIf(ActorSystemConfig.hasContactPoints(config), DRIVER + "contact-points");
    refuseIf(!ActorSystemConfig.isAlone(config), "pekko.cluster.seed-nodes or Cluster Bootstrap");
  }

  private static void refuseIf(boolean isSet, String setting) {
    if (isSet) {
      throw refusal(
          "is for one node without another Cassandra, but %s is set. In production, remove holdfast.spring.store; for development, move the other setting into a profile"
              .formatted(setting));
    }
  }

  private static IllegalStateException refusal(String reason) {
    return new IllegalStateException("holdfast.spring.store = embedded-cassandra: " + reason);
  }

  /** The settings with which the event store opens its session. */
  Config settings() {
    InetSocketAddress address = cassandra.contactPoint();
    return ConfigFactory.parseMap(
        Map.of(
            DRIVER + "contact-points", List.of(address.getHostString() + ":" + address.getPort()),
            DRIVER + "load-balancing-policy.local-datacenter", cassandra.datacenter()),
        "the embedded Cassandra");
  }

  /** For the application's own tables. */
  CqlSession openSession() {
    return SessionSetup.sessionBuilder()
        .addContactPoint(cassandra.contactPoint())
        .withLocalDatacenter(cassandra.datacenter())
        .build();
  }

  @Override
  public void close() {
    closed.complete(null);
    cassandra.close();
  }
}
