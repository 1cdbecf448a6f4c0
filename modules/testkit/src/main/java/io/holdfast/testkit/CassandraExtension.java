// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import com.datastax.oss.driver.api.core.CqlSession;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.eventstore.EventStore;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit 5 extension that provides a real Cassandra: one node for all tests of a JVM. The node
 * starts when a method first needs it, which takes about ten seconds, and shuts down with the JVM.
 *
 * <p>Register it as a field, {@code @RegisterExtension static final CassandraExtension CASSANDRA =
 * CassandraExtension.shared()}, or as {@code @ExtendWith(CassandraExtension.class)} with a
 * parameter of this type in constructors, tests and lifecycle methods. It also works in static and
 * instance initialisers. All instances represent the same node.
 *
 * <p>Thread-safe. If the node could not be started, every later call fails with the first cause.
 * The methods that need the node throw {@link IllegalArgumentException} if {@code
 * holdfast.test.cassandra} is invalid, and {@link IllegalStateException} if the source that it
 * requires is not available.
 */
public final class CassandraExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {

  private static final CassandraExtension SHARED = new CassandraExtension();
  private static final Namespace NAMESPACE = Namespace.create(CassandraExtension.class);

  /** For JUnit, which creates an instance for {@code @ExtendWith}. Tests call {@link #shared}. */
  CassandraExtension() {}

  /** The extension for the one node of this JVM. */
  public static CassandraExtension shared() {
    return SHARED;
  }

  /**
   * Starts an event store on the node, and waits until it can append. It has a new keyspace, and an
   * actor system that shuts down with the JVM: keep the store in a static field. To create your own
   * actor system, use {@link #config}.
   *
   * @param eventTypes the types of the payloads; see {@link EventStore#of}
   * @throws IllegalStateException if the store cannot be used; the cause says why
   */
  public EventStore startEventStore(Class<?>... eventTypes) {
    return CassandraEventStore.start(this, system -> EventStore.of(system, eventTypes));
  }

  /** The address where the node listens for CQL. */
  public InetSocketAddress contactPoint() {
    return SharedCassandra.INSTANCE.node().contactPoint();
  }

  /** The name of the local data center, which a driver needs. */
  public String localDatacenter() {
    return SharedCassandra.INSTANCE.node().localDatacenter();
  }

  /**
   * A unique name for a keyspace that the test creates; each call returns a new name. It consists
   * of lower-case letters, digits and underscores, so that CQL needs no quotes. Does not start the
   * node.
   */
  public String newKeyspaceName() {
    return KeyspaceNames.next();
  }

  /**
   * The configuration that tells a driver in an actor system where the node is. It contains only
   * {@code datastax-java-driver.basic.contact-points} and {@code
   * datastax-java-driver.basic.load-balancing-policy.local-datacenter}.
   */
  public Config config() {
    CassandraNode node = SharedCassandra.INSTANCE.node();
    InetSocketAddress address = node.contactPoint();
    return ConfigFactory.parseMap(
        Map.of(
            "datastax-java-driver.basic.contact-points",
            List.of(address.getHostString() + ":" + address.getPort()),
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter",
            node.localDatacenter()),
        "the test's Cassandra");
  }

  /**
   * A session for assertions, without a keyspace. It has the driver's own defaults and long
   * timeouts, and ignores the test's {@code application.conf}. The driver's metadata of keyspaces
   * and tables is off, because it would add a second to each statement that changes them; {@link
   * CqlSession#refreshSchema} reads the metadata. All tests share the session. If a test has closed
   * it, this method opens a new one.
   */
  public CqlSession session() {
    return SharedCassandra.INSTANCE.session();
  }

  /**
   * When the JVM shuts down, keeps an embedded node running until a stage completes, for at most
   * three minutes. Use it for an application that stops with the JVM, too. Does not start the node.
   */
  public void keepUntil(CompletionStage<?> end) {
    EmbeddedCassandra.keepAllUntil(end);
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    configure(context);
  }

  /** Needed for an extension that is registered in an instance field. */
  @Override
  public void beforeEach(ExtensionContext context) {
    configure(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == CassandraExtension.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    configure(context); // With one instance per class, the constructor runs before beforeAll.
    return SHARED;
  }

  /** Reads the settings of the test plan, once. */
  private static void configure(ExtensionContext context) {
    context
        .getRoot()
        .getStore(NAMESPACE)
        .getOrComputeIfAbsent(
            TestSettings.class,
            key -> {
              TestSettings settings = TestSettings.from(context);
              SharedCassandra.INSTANCE.configure(settings);
              return settings;
            });
  }
}
