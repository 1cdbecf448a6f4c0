// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.keyspace;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.internal.core.config.typesafe.DefaultDriverConfigLoader;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.holdfast.cassandra.SessionSetup;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.cassandra.schema.Schema;
import io.holdfast.internal.cassandra.schema.StoreOrigin;
import io.holdfast.internal.cassandra.schema.StoredSettings;
import io.holdfast.internal.cassandra.schema.StreamSample;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import io.holdfast.internal.cassandra.session.ContactPoints;
import io.holdfast.internal.cassandra.session.DriverDefaults;
import io.holdfast.internal.cassandra.startup.DriverCheck;
import io.holdfast.internal.cassandra.startup.SetupRequests;
import io.holdfast.internal.cassandra.table.Statements;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The connection of a {@link KeyspaceReader}. The tool must read the same quorums as the nodes. So
 * it takes the consistency, the partition size and the feed's switch from the keyspace's table
 * {@code settings}, and refuses another data centre than the stored one. It changes nothing.
 *
 * @param config the given configuration, with the stored settings in the place of its own
 * @param stored the rows of the table {@code settings}, by name
 */
record KeyspaceSession(
    CqlSession session,
    Config config,
    CassandraSettings settings,
    Map<String, String> stored,
    Statements statements) {

  /** See {@link KeyspaceReader#open}. */
  static KeyspaceSession open(Config config, String store) {
    return open(
        config,
        store,
        reason -> {
          throw new DamageException(/* persistenceId= */ null, reason);
        });
  }

  /** See {@link KeyspaceReader#openToDiagnose}. */
  static KeyspaceSession open(Config config, String store, Consumer<String> onLostWriteTimes) {
    CassandraSettings given = CassandraSettings.of(config, store);
    CqlSession session = connect(config, given);
    try {
      KeyspaceSession opened = prepare(session, config, given);
      StreamSample.read(new SetupRequests(session, opened.settings()), opened.settings())
          .toCompletableFuture()
          .join()
          .lostWriteTimes()
          .ifPresent(onLostWriteTimes);
      return opened;
    } catch (RuntimeException e) {
      session.closeAsync();
      throw explained(given, Stages.unwrap(e));
    }
  }

  static CqlSession connect(Config config, CassandraSettings settings) {
    Config driver = DriverDefaults.in(config.getConfig("datastax-java-driver"), settings);
    ContactPoints contactPoints = new ContactPoints(driver);
    contactPoints.check();
    try {
      return SessionSetup.sessionBuilder()
          .withConfigLoader(new DefaultDriverConfigLoader(() -> driver))
          .build();
    } catch (DriverException | IllegalStateException e) {
      throw new StorageException(
          "Cassandra at %s cannot be reached: %s"
              .formatted(contactPoints, contactPoints.explain(e)),
          Effect.NONE,
          e);
    }
  }

  /** Uses the given settings only to read the stored ones, and prepares statements with those. */
  private static KeyspaceSession prepare(
      CqlSession session, Config config, CassandraSettings given) {
    // Goes first to name an unknown data centre. A request would only fail to find a node.
    new DriverCheck(session, given).run();
    SetupRequests requests = new SetupRequests(session, given);
    Map<String, String> stored =
        new StoredSettings(requests, given).read().toCompletableFuture().join();
    Config agreed = agreeing(config, given.store(), stored);
    CassandraSettings settings = CassandraSettings.of(agreed, given.store());
    // The quorum depends on the consistency, which the stored settings may have replaced.
    StoredSettings storedSettings = new StoredSettings(requests, settings);
    storedSettings.checkFound(stored, new DriverCheck(session, settings).run());
    storedSettings.requireMigrated(stored);
    StoreOrigin.requirePartitionSize(settings, stored);
    Statements statements =
        Statements.prepare(session, settings, Schema.TABLES, /* scans= */ true)
            .toCompletableFuture()
            .join();
    return new KeyspaceSession(session, agreed, settings, stored, statements);
  }

  /** The configuration, with the stored settings in the place of its own. */
  static Config agreeing(Config config, String store, Map<String, String> stored) {
    Map<String, Object> agreed = new HashMap<>();
    Schema.CONFIGURED.forEach((name, key) -> agreed.put(key, stored.get(name)));
    agreed.values().removeIf(value -> value == null);
    return ConfigFactory.parseMap(agreed).atPath(store).withFallback(config);
  }

  /**
   * Turns a wrong keyspace or setting into an {@link IllegalArgumentException}, and any other
   * failure into a {@link StorageException}.
   */
  static RuntimeException explained(CassandraSettings settings, Throwable failure) {
    if (failure instanceof InvalidQueryException) {
      return new IllegalArgumentException(
          "keyspace '%s' does not have the tables of this version of Holdfast (%s). If it has those of an earlier one, run `holdfast schema migrate`"
              .formatted(settings.keyspace(), failure.getMessage()),
          failure);
    } else if (failure instanceof IllegalStateException
        || failure instanceof IllegalArgumentException) {
      return new IllegalArgumentException(failure.getMessage(), failure);
    }
    return Failures.translate(
        "read the settings of keyspace '%s'".formatted(settings.keyspace()),
        failure,
        Failures.Sent.PLAIN);
  }
}
