// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.common;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.internal.settings.Section;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that say which keyspace to use. */
public final class ConnectionOptions {
  /** The name of these options in the top command. */
  public static final String MIXIN = "connection";

  private static final String DRIVER = "datastax-java-driver.";
  private static final String LOAD_BALANCING = DRIVER + "basic.load-balancing-policy.";
  private static final String AUTHENTICATION = DRIVER + "advanced.auth-provider.";
  private static final int CQL_PORT = 9042;

  /**
   * How long a command waits for Cassandra, unless the application's configuration says something
   * else. Longer than a node does, because nobody retries a command that failed.
   */
  private static final Map<String, Object> TIMEOUTS =
      Map.of(
          Section.DEFAULT_STORE + ".cassandra.connect.timeout", "60 s",
          DRIVER + "advanced.connection.connect-timeout", "10 s",
          DRIVER + "advanced.connection.init-query-timeout", "30 s",
          DRIVER + "advanced.control-connection.timeout", "30 s",
          DRIVER + "profiles.holdfast.basic.request.timeout", "30 s");

  @Option(
      scope = ScopeType.INHERIT,
      names = "--config",
      paramLabel = "FILE",
      description = "An application's configuration, for example with its TLS settings.")
  private @Nullable Path file;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--contact-points",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = "Cassandra nodes, separated by commas (default: from the configuration).")
  private List<String> contactPoints = List.of();

  @Option(
      scope = ScopeType.INHERIT,
      names = "--datacenter",
      paramLabel = "NAME",
      description =
          "The local data centre (default: from the configuration or the contact points).")
  private @Nullable String datacenter;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace (default: from the configuration, or holdfast).")
  private @Nullable String keyspace;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--store",
      paramLabel = "PATH",
      defaultValue = Section.DEFAULT_STORE,
      description = "The path of the store's sections in the configuration (default: holdfast).")
  private String store = Section.DEFAULT_STORE;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--username",
      paramLabel = "NAME",
      description = "A Cassandra role that may read the keyspace.")
  private @Nullable String username;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--password",
      paramLabel = "PASSWORD",
      interactive = true,
      arity = "0..1",
      defaultValue = "${env:HOLDFAST_PASSWORD}",
      description =
          "The role's password; prompts for it if you give no value (default:"
              + " HOLDFAST_PASSWORD).")
  private @Nullable String password;

  @Option(
      scope = ScopeType.INHERIT,
      names = "--no-require-commitlog-sync",
      description = "Write even to a Cassandra that may lose acknowledged events in a crash.")
  private boolean acceptsLoss;

  /**
   * The same options with another keyspace, in the same cluster or in another one.
   *
   * @param otherFile replaces all options that say how to connect; null to keep them
   * @param otherContactPoints nodes of another cluster; may be empty
   * @param otherKeyspace null to use the file's keyspace
   */
  public ConnectionOptions with(
      @Nullable Path otherFile, List<String> otherContactPoints, @Nullable String otherKeyspace) {
    ConnectionOptions other = new ConnectionOptions();
    other.keyspace = otherKeyspace;
    other.store = store;
    other.acceptsLoss = acceptsLoss;
    other.contactPoints = otherContactPoints;
    other.file = otherFile == null ? file : otherFile;
    if (otherFile == null) {
      other.username = username;
      other.password = password;
      if (otherContactPoints.isEmpty()) {
        other.contactPoints = contactPoints;
        other.datacenter = datacenter;
      }
    }
    return other;
  }

  /**
   * Connects.
   *
   * @throws IllegalArgumentException if an option or the configuration is wrong
   * @throws io.holdfast.internal.errors.StorageException if Cassandra cannot be reached
   */
  public KeyspaceReader open() {
    return KeyspaceReader.open(config(), store);
  }

  /**
   * The file's configuration, overridden by the other options.
   *
   * @throws IllegalArgumentException if the file cannot be read
   */
  public Config config() {
    if (file != null && !Files.isReadable(file)) {
      throw new IllegalArgumentException(file + " cannot be read");
    }
    try {
      Config ofOptions = ConfigFactory.parseMap(optionsAsSettings(), "the command line");
      Config ofFile = file == null ? ConfigFactory.empty() : ConfigFactory.parseFile(file.toFile());
      Config merged = ofOptions.withFallback(ofFile).withFallback(ConfigFactory.parseMap(TIMEOUTS));
      return withDatacenter(ConfigFactory.load(merged));
    } catch (ConfigException e) {
      throw new IllegalArgumentException("The configuration is wrong: " + e.getMessage(), e);
    }
  }

  /**
   * Lets the driver take the data centre of the contact points, unless one is set.
   *
   * @param loaded must be resolved, because the file may set the data centre from a variable
   */
  private static Config withDatacenter(Config loaded) {
    if (loaded.hasPath(LOAD_BALANCING + "local-datacenter")) {
      return loaded;
    }
    var inferring = Map.of(LOAD_BALANCING + "class", "DcInferringLoadBalancingPolicy");
    return ConfigFactory.parseMap(inferring).withFallback(loaded);
  }

  private Map<String, Object> optionsAsSettings() {
    Map<String, Object> options = new HashMap<>();
    if (!contactPoints.isEmpty()) {
      options.put(
          DRIVER + "basic.contact-points",
          contactPoints.stream().map(ConnectionOptions::withPort).toList());
    }
    if (datacenter != null) {
      options.put(LOAD_BALANCING + "local-datacenter", datacenter);
    }
    if (keyspace != null) {
      options.put(store + ".cassandra.keyspace", keyspace);
    }
    if (acceptsLoss) {
      options.put(store + ".cassandra.require-commitlog-sync", false);
    }
    if (username != null) {
      options.put(AUTHENTICATION + "class", "PlainTextAuthProvider");
      options.put(AUTHENTICATION + "username", username);
      options.put(AUTHENTICATION + "password", password == null ? "" : password);
    }
    return options;
  }

  /** The data centre that the command line names. */
  public Optional<String> datacenter() {
    return Optional.ofNullable(datacenter);
  }

  public boolean namesContactPoints() {
    return !contactPoints.isEmpty();
  }

  /** The path of the store's sections in {@link #config}. */
  public String store() {
    return store;
  }

  private static String withPort(String contactPoint) {
    return contactPoint.matches(".*:[0-9]+") ? contactPoint : contactPoint + ":" + CQL_PORT;
  }
}
