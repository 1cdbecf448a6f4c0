// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.EventStoreBuilder;
import io.holdfast.eventstore.IdGenerator;
import io.holdfast.internal.settings.LoneNode;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.MasterKey;
import java.time.InstantSource;
import java.util.Map;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The actor system, the event store, the command services and the subscriptions of an application.
 * An application bean of type {@link ActorSystem} or {@link EventStore} replaces the one here.
 */
@AutoConfiguration(
    beforeName = {
      "org.springframework.boot.autoconfigure.cassandra.CassandraAutoConfiguration",
      "org.springframework.boot.cassandra.autoconfigure.CassandraAutoConfiguration" // since Boot 4
    })
@EnableConfigurationProperties({HoldfastProperties.class, EncryptionProperties.class})
public final class HoldfastAutoConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(HoldfastAutoConfiguration.class);

  private static final String SERVICE = "holdfast.subscription.service";
  private static final String SAFE_DEFAULTS = "holdfast.spring.safe-defaults";
  private static final String DRIVER = "datastax-java-driver";

  /** Spring itself ignores a property that nobody reads. */
  HoldfastAutoConfiguration(Environment environment) {
    Binder.get(environment)
        .bind(SAFE_DEFAULTS, String.class)
        .ifBound(value -> {
          throw new IllegalStateException(
              "%s = %s: there is no such property; remove it. The starter always rejects an event whose JSON would lose a value, and retries a failing event. If the value was not true, first follow the steps in CHANGELOG.md"
                  .formatted(SAFE_DEFAULTS, value));
        });
  }

  /** Accepts each spelling of the value, like the binder of properties. */
  static final class OnTestCassandra implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Binder.get(context.getEnvironment())
              .bind("holdfast.spring.store", StoreType.class)
              .orElse(StoreType.CASSANDRA)
          == StoreType.TEST_CASSANDRA;
    }
  }

  /** A bean that only occupies a name. */
  record Nothing() {}

  /**
   * Takes the name of Boot's own health indicator for Cassandra. Holdfast brings the driver, and so
   * that indicator would open a session in an application that never uses one.
   */
  @Bean("cassandraHealthContributor")
  @ConditionalOnMissingBean(
      value = CqlSession.class,
      name = {"cassandraHealthIndicator", "cassandraHealthContributor"})
  @ConditionalOnMissingClass("org.springframework.data.cassandra.core.CassandraOperations")
  Nothing noSessionForHealthAlone() {
    return new Nothing();
  }

  /** Makes Boot build its session with {@link SessionSetup#sessionBuilder}. */
  @Bean
  static SessionBuilders holdfastSessionBuilders() {
    return new SessionBuilders();
  }

  @Bean
  @ConditionalOnClass(name = "io.holdfast.kubernetes.KubernetesNode")
  static PodReadiness holdfastPodReadiness() {
    return new PodReadiness();
  }

  /** Starts a Cassandra if {@code holdfast.spring.embedded-cassandra-folder} is set. */
  @Bean
  static DevelopmentCassandra holdfastDevelopmentCassandra() {
    return new DevelopmentCassandra();
  }

  /** Gives the tables of the application the Cassandra that has its events. */
  @Bean(destroyMethod = "") // all tests of the JVM share it
  @Lazy
  @ConditionalOnMissingBean
  @Conditional(OnTestCassandra.class)
  CqlSession testSession() {
    return TestStores.session();
  }

  /** The settings and the session for an actor system. */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  ActorSystemSetup actorSystemSetup(
      ApplicationContext context,
      ConfigurableEnvironment environment,
      HoldfastProperties properties,
      ObjectProvider<CqlSession> sessions) {
    ClassLoader loader = loader(context);
    TestStores.check(properties.store(), loader);
    Config given = EnvironmentSettings.read(environment, KnownSettings.in(loader));
    Config config =
        withServiceName(ActorSystemConfig.create(properties.store(), given, loader), environment);
    ActorSystemSetup setup =
        ActorSystemSetup.create(BootstrapSetup.create(config).withClassloader(loader));
    boolean wantsApplicationSession =
        properties.store() == StoreType.CASSANDRA && !ActorSystemConfig.hasContactPoints(config);
    if (!wantsApplicationSession) {
      return setup;
    }
    CqlSession session = open(sessions);
    if (session == null) {
      refuseUnusedSpringSettings(environment);
      return setup;
    }
    warnOfUnusedDriverSettings(given);
    return setup.and(new SessionSetup(session));
  }

  /**
   * Names the service that owns the subscriptions after the application, unless it has a name. It
   * would otherwise get the actor system's name, which all applications share by default.
   */
  private static Config withServiceName(Config config, ConfigurableEnvironment environment) {
    if (!config.getString(SERVICE).isEmpty()) {
      return config;
    }
    String application = environment.getProperty("spring.application.name", "");
    return config.withValue(SERVICE, ConfigValueFactory.fromAnyRef(application));
  }

  private static void refuseUnusedSpringSettings(ConfigurableEnvironment environment) {
    if (environment.containsProperty("spring.cassandra.local-datacenter")) {
      throw new IllegalStateException(
          "spring.cassandra.* is set, but there is no session that uses it: add"
              + " org.springframework.boot:spring-boot-starter-cassandra");
    }
  }

  private static void warnOfUnusedDriverSettings(Config given) {
    if (!given.hasPath(DRIVER)) {
      return;
    }
    // Holdfast reads the rack itself.
    var ignored =
        given.getConfig(DRIVER).withoutPath("basic.load-balancing-policy.local-rack").entrySet();
    if (!ignored.isEmpty()) {
      LOG.warn(
          "{} has no effect on the application's session, which the event store uses. Set"
              + " spring.cassandra.* instead, or {}.basic.contact-points for a session of its"
              + " own. Ignored: {}",
          DRIVER,
          DRIVER,
          ignored.stream().map(Map.Entry::getKey).sorted().toList());
    }
  }

  private static @Nullable CqlSession open(ObjectProvider<CqlSession> sessions) {
    try {
      return sessions.getIfAvailable();
    } catch (BeanCreationException e) {
      throw new IllegalStateException(
          "the application's session to Cassandra cannot be opened (%s). Check spring.cassandra.contact-points and spring.cassandra.local-datacenter. A keyspace in spring.cassandra.keyspace-name must exist already"
              .formatted(e.getMostSpecificCause().getMessage()),
          e);
    }
  }

  /** Lazy, so that it is created after the setup, and destroyed before the setup's session. */
  @Bean
  @Lazy
  ActorSystemEnd holdfastActorSystemEnd() {
    return new ActorSystemEnd();
  }

  /**
   * {@link ApplicationLifecycle} ends the actor system. Only if the application never starts does
   * {@link ActorSystemEnd} end it.
   */
  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean(ActorSystem.class)
  ActorSystem<Void> actorSystem(
      HoldfastProperties properties, ActorSystemSetup setup, ActorSystemEnd end) {
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), properties.systemName(), setup);
    end.register(system);
    if (ActorSystemConfig.isAlone(system.settings().config())) {
      LOG.info(
          "This node forms a cluster of its own. If the application has several nodes, set"
              + " pekko.cluster.seed-nodes or holdfast.kubernetes.enabled");
      LoneNode.stopQuietly(system.classicSystem());
      joinItself(system);
    }
    return system;
  }

  private static void joinItself(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
  }

  private static ClassLoader loader(ApplicationContext context) {
    ClassLoader loader = context.getClassLoader();
    return loader == null ? HoldfastAutoConfiguration.class.getClassLoader() : loader;
  }

  /** Defines a command service for each {@link Aggregate}, and collects their event types. */
  @Bean
  static Aggregates holdfastAggregates() {
    return new Aggregates();
  }

  @Bean
  @ConditionalOnMissingBean
  EventStore eventStore(
      ActorSystem<?> system,
      HoldfastProperties properties,
      Aggregates aggregates,
      ObjectProvider<StoredTypes> storedTypes,
      ObjectProvider<EventSerializer> serializer,
      ObjectProvider<IdGenerator> idGenerator,
      ObjectProvider<InstantSource> clock,
      EncryptionProperties encryption,
      ObjectProvider<MasterKey> masterKey,
      ObjectProvider<DataSubjects> subjects,
      ObjectProvider<EventStoreCustomizer> customizers,
      ObjectProvider<StoreDecorator> decorators) {
    if (properties.store() == StoreType.TEST_CASSANDRA && isAloneAndUnjoined(system)) {
      // The application has made this actor system itself, and tests give it no seed nodes.
      joinItself(system);
    }
    EventStoreBuilder builder =
        properties.store() == StoreType.MEMORY
            ? TestStores.inMemory(system)
            : EventStore.builder(system);
    builder.serializer(
        serializer.getIfAvailable(
            () -> aggregates.serializer(properties.json(), storedTypes.stream())));
    idGenerator.ifAvailable(builder::idGenerator);
    clock.ifUnique(builder::clock);
    encryption.configure(builder, masterKey, subjects.getIfAvailable());
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    EventStore store = builder.start();
    store.ready().whenComplete((ready, failure) -> report(system, failure));
    for (StoreDecorator decorator : decorators) {
      store = decorator.decorate(store);
    }
    return store;
  }

  /** Pekko gives a node the status "removed" until it has joined a cluster. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isAloneAndUnjoined(ActorSystem<?> system) {
    return ActorSystemConfig.isAlone(system.settings().config())
        && Cluster.get(system).selfMember().status() == MemberStatus.removed();
  }

  /** Tells at start what is wrong, not only when the first request fails. */
  private static void report(ActorSystem<?> system, @Nullable Throwable failure) {
    if (failure == null) {
      LOG.info("The event store is ready");
    } else if (CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
      LOG.error("{}", failure.getMessage());
    }
  }

  /**
   * They end with the store's actor system, but a store bean may have one that outlives the
   * application.
   */
  @Bean(destroyMethod = "stop")
  @ConditionalOnMissingBean
  DurableSubscriptions durableSubscriptions(EventStore store, ApplicationContext context) {
    return new DurableSubscriptions(store, context);
  }

  /** Starts the subscriptions before the web server, and ends the actor system after it. */
  @Bean
  ApplicationLifecycle holdfastLifecycle(
      ApplicationContext context, ActorSystem<?> system, DurableSubscriptions subscriptions) {
    return new ApplicationLifecycle(context, system, subscriptions);
  }

  /** Stops the subscriptions after the web server, and before Spring's executors. */
  @Bean
  SubscriptionsEnd holdfastSubscriptionsEnd(
      ApplicationContext context, ApplicationLifecycle application) {
    return new SubscriptionsEnd(context, application);
  }

  /** Keeps the Cassandra of tests running until the application has ended. */
  @Bean
  @Conditional(OnTestCassandra.class)
  static TestCassandraEnd holdfastTestCassandraEnd() {
    return new TestCassandraEnd();
  }
}
