// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.common;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.embedded.EmbeddedCassandra;
import io.holdfast.embedded.EmbeddedCassandraBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The Cassandra that a run uses: an embedded one that ends with the run, or an existing one. */
public final class CassandraAccess implements AutoCloseable {
  private final List<String> contactPoints;
  private final String localDatacenter;
  private final @Nullable EmbeddedCassandra embedded;

  private CassandraAccess(
      List<String> contactPoints, String localDatacenter, @Nullable EmbeddedCassandra embedded) {
    this.contactPoints = contactPoints;
    this.localDatacenter = localDatacenter;
    this.embedded = embedded;
  }

  /**
   * An existing Cassandra. This method does not connect to it.
   *
   * @param contactPoints separated by commas
   */
  static CassandraAccess existing(String contactPoints, String localDatacenter) {
    return new CassandraAccess(List.of(contactPoints.split(",")), localDatacenter, null);
  }

  /**
   * Starts an embedded Cassandra, and blocks until it answers.
   *
   * @param dataFolder for its data; {@code null} for a temporary folder
   */
  static CassandraAccess start(@Nullable Path dataFolder) {
    EmbeddedCassandraBuilder builder = EmbeddedCassandra.builder();
    if (dataFolder != null) {
      builder.dataFolder(dataFolder);
    }
    EmbeddedCassandra node = builder.start();
    InetSocketAddress address = node.contactPoint();
    String contactPoint =
        "%s:%s".formatted(address.getAddress().getHostAddress(), address.getPort());
    return new CassandraAccess(List.of(contactPoint), node.datacenter(), node);
  }

  /**
   * Completes when an embedded Cassandra has ended by itself. The text says how, and where its log
   * is. The log is copied, because a temporary folder is deleted.
   */
  public CompletableFuture<String> onDeath() {
    if (embedded == null) {
      return new CompletableFuture<>();
    }
    Path log = DemoLog.of("cassandra");
    return embedded
        .onDeath()
        .thenApply(status -> {
          try {
            Files.copy(embedded.logFile(), log, StandardCopyOption.REPLACE_EXISTING);
          } catch (IOException e) {
            return "%s; its log cannot be copied: %s".formatted(ExitStatus.describe(status), e);
          }
          return "%s; its log is %s".formatted(ExitStatus.describe(status), log);
        });
  }

  /** The driver's configuration for this Cassandra. */
  public Config driverConfig() {
    return ConfigFactory.parseMap(
        Map.of(
            "datastax-java-driver.basic.contact-points",
            contactPoints,
            "datastax-java-driver.basic.load-balancing-policy.local-datacenter",
            localDatacenter));
  }

  /** The addresses, each {@code HOST:PORT}. */
  public List<String> contactPoints() {
    return contactPoints;
  }

  public String localDatacenter() {
    return localDatacenter;
  }

  String describe() {
    return String.join(", ", contactPoints);
  }

  @Override
  public void close() {
    if (embedded != null) {
      embedded.close();
    }
  }
}
