// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.typesafe.config.Config;
import io.holdfast.cli.common.ConnectionOptions;
import io.holdfast.cli.common.Pace;
import io.holdfast.cli.keyspace.ToolSession;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where the source is. */
final class SourceOptions {
  /** Weaker levels could miss acknowledged events. */
  enum Level {
    QUORUM,
    LOCAL_QUORUM,
    ALL
  }

  @Option(
      names = "--from-keyspace",
      paramLabel = "NAME",
      description = "The keyspace of the old journal (default: ${DEFAULT-VALUE}).")
  private String keyspace = "pekko";

  @Option(
      names = "--from-snapshot-keyspace",
      paramLabel = "NAME",
      description =
          "The keyspace of the old snapshots (default: that of the journal, with or without"
              + " _snapshot).")
  private @Nullable String snapshotKeyspace;

  @Option(
      names = "--messages-table",
      paramLabel = "NAME",
      description = "The old table of events (default: ${DEFAULT-VALUE}).")
  private String messages = "messages";

  @Option(
      names = "--metadata-table",
      paramLabel = "NAME",
      description = "The old table of deletions, or none (default: ${DEFAULT-VALUE}).")
  private String metadata = "metadata";

  @Option(
      names = "--snapshots-table",
      paramLabel = "NAME",
      description = "The old table of snapshots, or none (default: ${DEFAULT-VALUE}).")
  private String snapshots = "snapshots";

  @Option(
      names = "--from-contact-points",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description = "Nodes of the old cluster (default: the same cluster).")
  private List<String> contactPoints = List.of();

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description =
          "A configuration with the driver's settings for the old cluster, if it needs another role"
              + " or other settings to connect.")
  private @Nullable Path config;

  @Option(
      names = "--from-consistency",
      paramLabel = "LEVEL",
      description =
          "The consistency level for reading the old events: ${COMPLETION-CANDIDATES}"
              + " (default: QUORUM).")
  private Level consistency = Level.QUORUM;

  @Option(
      names = "--from-snapshot-consistency",
      paramLabel = "LEVEL",
      description =
          "The consistency level for reading the old snapshots (default: ALL, because the"
              + " old plugin writes them at ONE).")
  private Level snapshotConsistency = Level.ALL;

  Config config(ConnectionOptions target) {
    return target.with(config, contactPoints, null).config();
  }

  SourceSession connect(ConnectionOptions target, Pace pace) {
    return new SourceSession(ToolSession.connect(config(target), target.store()), pace);
  }

  /**
   * @throws IllegalArgumentException if a table is missing, or is not one of the old journal
   */
  SourceTables tables(SourceSession session) {
    String messagesTable =
        find(session, List.of(keyspace), messages, "--from-keyspace and --messages-table");
    return new SourceTables(
        session,
        DefaultConsistencyLevel.valueOf(consistency.name()),
        messagesTable,
        metadata.equals("none") ? null : findMetadata(session),
        snapshots.equals("none") ? null : findSnapshots(session));
  }

  private String findMetadata(SourceSession session) {
    String options = "--metadata-table, or give --metadata-table none if events were never deleted";
    return find(session, List.of(keyspace), metadata, options);
  }

  private SourceSnapshots findSnapshots(SourceSession session) {
    List<String> keyspaces =
        snapshotKeyspace == null
            ? List.of(keyspace + "_snapshot", keyspace)
            : List.of(snapshotKeyspace);
    String options =
        "--from-snapshot-keyspace and --snapshots-table, or give --snapshots-table none";
    String table = find(session, keyspaces, snapshots, options);
    return new SourceSnapshots(
        session, table, DefaultConsistencyLevel.valueOf(snapshotConsistency.name()));
  }

  /** The table's name for CQL. The old journal does not quote names, so their case is ignored. */
  private static String find(
      SourceSession session, List<String> keyspaces, String table, String options) {
    List<String> wanted = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (String keyspace : keyspaces) {
      CqlIdentifier space = identifier(keyspace);
      CqlIdentifier name = identifier(table);
      String cql = space.asCql(true) + "." + name.asCql(true);
      wanted.add(cql);
      if (session.hasTable(space, name)) {
        found.add(cql);
      }
    }
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          (found.isEmpty() ? "There is no table " : "The old table may be ")
              + "%s. Name it with %s.".formatted(String.join(" or ", wanted), options));
    }
    return found.get(0);
  }

  private static CqlIdentifier identifier(String name) {
    return name.matches("\".+\"")
        ? CqlIdentifier.fromCql(name)
        : CqlIdentifier.fromInternal(name.toLowerCase(Locale.ROOT));
  }
}
