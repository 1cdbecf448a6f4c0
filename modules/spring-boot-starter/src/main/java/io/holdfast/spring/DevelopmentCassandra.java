// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import io.holdfast.embedded.EmbeddedCassandra;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Starts the Cassandra of {@code holdfast.spring.embedded-cassandra-folder}, and adds its address
 * to the environment. Sessions then open as they do in production. So if the application connects
 * elsewhere by its own code, its events go there, too.
 *
 * <p>As a post-processor, this is created before the application's beans, and destroyed after them.
 * Without the property, it loads no class of the optional artifact.
 */
final class DevelopmentCassandra implements BeanFactoryPostProcessor, DisposableBean {
  private static final String FOLDER = "holdfast.spring.embedded-cassandra-folder";
  private static final String SPRING = "spring.cassandra.";
  private static final String DRIVER = "datastax-java-driver.basic.";

  private final CompletableFuture<Void> destroyed = new CompletableFuture<>();
  private Runnable stop = () -> {};

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ConfigurableEnvironment environment =
        beans.getBean(
            ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, ConfigurableEnvironment.class);
    Binder properties = Binder.get(environment);
    String folder = properties.bind(FOLDER, String.class).orElse("");
    if (folder.isBlank()
        || properties.bind("holdfast.spring.store", StoreType.class).orElse(StoreType.CASSANDRA)
            != StoreType.CASSANDRA) {
      return;
    }
    ClassLoader loader =
        requireNonNullElse(beans.getBeanClassLoader(), getClass().getClassLoader());
    refuseDeployment(environment, loader);
    if (!ClassUtils.isPresent("io.holdfast.embedded.EmbeddedCassandra", loader)) {
      throw new IllegalStateException(
          FOLDER + " needs io.holdfast:holdfast-embedded-cassandra on the class path");
    }

    EmbeddedCassandra cassandra = EmbeddedCassandra.startForDevelopment(folder);
    stop = cassandra::close;
    // At the JVM's end, all shutdown hooks run at once, and the application's stop still writes.
    if (properties.bind("spring.main.register-shutdown-hook", Boolean.class).orElse(true)) {
      EmbeddedCassandra.keepAllUntil(destroyed);
    }
    InetSocketAddress address = cassandra.contactPoint();
    String datacenter = cassandra.datacenter();
    properties
        .bind(SPRING + "keyspace-name", String.class)
        .ifBound(name -> createKeyspace(name, address, datacenter));

    String point = address.getHostString() + ":" + address.getPort();
    boolean hasSession = beans.getBeanNamesForType(CqlSession.class, true, false).length > 0;
    Map<String, Object> settings =
        hasSession
            ? Map.of(SPRING + "contact-points", point, SPRING + "local-datacenter", datacenter)
            : Map.of(
                DRIVER + "contact-points",
                point,
                DRIVER + "load-balancing-policy.local-datacenter",
                datacenter);
    environment.getPropertySources().addFirst(new MapPropertySource("embeddedCassandra", settings));
  }

  /** With a forgotten property, a deployed application would store its events in a local folder. */
  private static void refuseDeployment(ConfigurableEnvironment environment, ClassLoader loader) {
    for (String name : List.of(SPRING + "contact-points", SPRING + "config")) {
      refuseIf(Binder.get(environment).bind(name, String[].class).isBound(), name);
    }
    Config given = EnvironmentSettings.read(environment, KnownSettings.in(loader));
    Config config = ActorSystemConfig.create(StoreType.CASSANDRA, given, loader);
    refuseIf(ActorSystemConfig.hasContactPoints(config), DRIVER + "contact-points");
    refuseIf(
        !ActorSystemConfig.isAlone(config),
        "holdfast.kubernetes.enabled, pekko.cluster.seed-nodes or Cluster Bootstrap");
  }

  private static void refuseIf(boolean isSet, String setting) {
    if (isSet) {
      throw new IllegalStateException(
          "%s is for one node without another Cassandra, but %s is set. In production, remove the folder's property; for development, move the other setting into a profile"
              .formatted(FOLDER, setting));
    }
  }

  /** Boot's session cannot open without its keyspace, and nobody else could create it first. */
  private static void createKeyspace(String name, InetSocketAddress address, String datacenter) {
    String cql =
        "CREATE KEYSPACE IF NOT EXISTS %s WITH replication = {'class': 'NetworkTopologyStrategy', '%s': 1}"
            .formatted(CqlIdentifier.fromCql(name).asCql(true), datacenter);
    try (CqlSession session =
        CqlSession.builder().addContactPoint(address).withLocalDatacenter(datacenter).build()) {
      session.execute(SimpleStatement.newInstance(cql).setTimeout(Duration.ofMinutes(1)));
    }
  }

  @Override
  public void destroy() {
    destroyed.complete(null);
    stop.run();
  }
}
