// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.Tool;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.keyspace.RestorePreparation;
import io.holdfast.internal.cassandra.table.TokenRange;
import io.holdfast.test.Patience;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A backup that has each part of each table from a moment of its own, as the snapshots of many
 * Cassandra nodes do. It copies the cells with their write times.
 */
public final class LiveCopy {
  /** A range of a table's tokens. */
  record Piece(String table, int part, int parts) {}

  private static final Set<String> LEFT_OUT = Set.of("event_copies", "stream_snapshots", "nodes");
  private static final Set<String> SPLIT =
      Set.of("events", "commit_log", "streams", "transactions");
  private static final int PARTS = 3;

  private record Column(String name, String kind, boolean hasWriteTime) {
    boolean isKey() {
      return !kind.equals("regular");
    }
  }

  private record Insert(String cql, List<ByteBuffer> values, long writeTime) {}

  private final CqlSession session;
  private final Tool tool;
  private final Map<String, List<Insert>> inserts = new TreeMap<>();
  private final Instant began = nextMillisecond();

  public LiveCopy(CqlSession session, Tool tool) {
    this.session = session;
    this.tool = tool;
  }

  /** A time that is after all that has happened, and whose millisecond has ended. */
  public static Instant nextMillisecond() {
    Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> Instant.now().isAfter(time.plusMillis(1)));
    return time;
  }

  public Instant began() {
    return began;
  }

  static List<Piece> pieces() {
    List<Piece> pieces = new ArrayList<>();
    for (String table : RestorePreparation.tables()) {
      int parts = LEFT_OUT.contains(table) ? 0 : SPLIT.contains(table) ? PARTS : 1;
      IntStream.range(0, parts).forEach(part -> pieces.add(new Piece(table, part, parts)));
    }
    return pieces;
  }

  public void takeTables(Predicate<String> which) {
    pieces().stream().filter(piece -> which.test(piece.table())).forEach(this::take);
  }

  void take(Piece piece) {
    List<Column> columns = columnsOf(piece.table());
    String token =
        columns.stream()
            .filter(column -> column.kind().equals("partition_key"))
            .map(Column::name)
            .collect(Collectors.joining(", ", "token(", ")"));
    TokenRange range = TokenRange.part(piece.part(), piece.parts());
    take(
        piece.table(), "%s > %s AND %s <= %s".formatted(token, range.after(), token, range.upTo()));
  }

  /** Adds the rows that a condition selects. */
  void take(String table, String where) {
    List<Column> columns = columnsOf(table);
    String selected =
        columns.stream()
            .map(it -> it.hasWriteTime() ? "%1$s, writetime(%1$s)".formatted(it.name()) : it.name())
            .collect(Collectors.joining(", "));
    String select =
        "SELECT %s FROM %s.%s WHERE %s".formatted(selected, tool.keyspace(), table, where);
    for (Row row : session.execute(select)) {
      // Collections get the lowest write time, which no later write can lose against.
      Map<Long, List<String>> byTime = new TreeMap<>();
      for (Column column : columns) {
        if (!column.isKey() && row.getBytesUnsafe(column.name()) != null) {
          long time =
              column.hasWriteTime() ? row.getLong("writetime(%s)".formatted(column.name())) : 1;
          byTime.computeIfAbsent(time, any -> new ArrayList<>()).add(column.name());
        }
      }
      byTime.forEach((time, names) -> {
        columns.stream().filter(Column::isKey).forEach(key -> names.add(key.name()));
        String cql =
            "INSERT INTO %s.%s (%s) VALUES (%s)"
                .formatted(
                    tool.keyspace(),
                    table,
                    String.join(", ", names),
                    String.join(", ", Collections.nCopies(names.size(), "?")));
        inserts
            .computeIfAbsent(table, any -> new ArrayList<>())
            .add(new Insert(cql, names.stream().map(row::getBytesUnsafe).toList(), time));
      });
    }
  }

  private List<Column> columnsOf(String table) {
    return session
        .execute(
            "SELECT * FROM system_schema.columns WHERE keyspace_name = ? AND table_name = ?",
            tool.keyspace(),
            table)
        .all()
        .stream()
        .sorted(Comparator.comparingInt(row -> row.getInt("position")))
        .map(row -> {
          String kind = row.getString("kind");
          boolean isCollection = row.getString("type").matches("(set|map|list)<.*");
          return new Column(
              row.getString("column_name"), kind, kind.equals("regular") && !isCollection);
        })
        .toList();
  }

  /** Replaces the tables, and loads the copy. */
  public void restoreWithout(String... tables) throws Exception {
    prepare();
    loadWithout(tables);
  }

  public void prepare() {
    Tool.Result prepared = tool.run("prepare-restore", "--yes");
    assertThat(prepared.code()).as(prepared.err()).isEqualTo(ExitCode.FINE);
  }

  /** The tables of which the copy has rows. */
  List<String> tables() {
    return List.copyOf(inserts.keySet());
  }

  public void loadWithout(String... tables) throws Exception {
    for (String table : inserts.keySet()) {
      if (!List.of(tables).contains(table)) {
        load(table);
      }
    }
  }

  void load(String table) throws Exception {
    Deque<CompletionStage<?>> inFlight = new ArrayDeque<>();
    for (Insert insert : inserts.get(table)) {
      var statement = session.prepare(insert.cql()).boundStatementBuilder();
      for (int i = 0; i < insert.values().size(); i++) {
        statement = statement.setBytesUnsafe(i, insert.values().get(i));
      }
      inFlight.add(session.executeAsync(statement.setQueryTimestamp(insert.writeTime()).build()));
      if (inFlight.size() > 100) {
        Patience.get(inFlight.remove());
      }
    }
    for (CompletionStage<?> write : inFlight) {
      Patience.get(write);
    }
  }
}
