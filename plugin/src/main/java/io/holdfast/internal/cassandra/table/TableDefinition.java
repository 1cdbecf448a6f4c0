// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.holdfast.internal.cassandra.session.CassandraSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The definition of a table: how it is created, and the statements that use it. Each table's class
 * has its definition as a constant, and {@code Schema.TABLES} lists them all. In every statement,
 * {@code %s} stands for the keyspace.
 */
public final class TableDefinition {
  /**
   * The compaction of the tables that keep growing. By default, Cassandra compacts all SSTables
   * below 50 MiB together, even if their sizes differ a lot. Data that compresses well would then
   * be written again after every few flushes.
   */
  public static final String COMPACTION =
      " AND compaction = {'class': 'SizeTieredCompactionStrategy', 'min_sstable_size': '1048576'}";

  /**
   * An option of all tables. A coordinator sends reads to a dead replica until gossip convicts it,
   * and asks another one only after this time. The default is the 99th percentile alone, which is
   * seconds after a pause or a cold start.
   */
  public static final String SPECULATIVE_RETRY = "speculative_retry = 'MIN(99p,50ms)'";

  /** A line of a CREATE TABLE statement. */
  private static final Pattern COLUMN =
      Pattern.compile("(?m)^  (?!PRIMARY)(\\w+) (.+?)(?: PRIMARY KEY)?[,)]$");

  private final String name;
  private final String create;
  private final List<String> addedColumns;
  private final List<TableStatement> statements = new ArrayList<>();
  private final List<TableStatement> scans = new ArrayList<>();

  /**
   * @param create the statement that creates the table; ends with at least one option
   * @param addedColumns the columns that tables of earlier builds lack, each with its type as in
   *     {@code create}. They are added at start
   */
  public TableDefinition(String name, String create, String... addedColumns) {
    this.name = name;
    this.create = create + "\nAND " + SPECULATIVE_RETRY;
    this.addedColumns = List.of(addedColumns);
  }

  /**
   * Adds a statement, which is prepared at start. For the constants of the table's class only: all
   * statements must be known when the class is initialized.
   */
  public TableStatement statement(String cql) {
    TableStatement statement = new TableStatement(cql);
    statements.add(statement);
    return statement;
  }

  /** Adds a statement that only {@code KeyspaceReader} uses, so that nodes do not prepare it. */
  public TableStatement scan(String cql) {
    TableStatement statement = new TableStatement(cql);
    scans.add(statement);
    return statement;
  }

  public String name() {
    return name;
  }

  public String create() {
    return create;
  }

  /** The columns of a new table, with their types. */
  public Map<String, String> columns() {
    Map<String, String> columns = new LinkedHashMap<>();
    COLUMN.matcher(create).results().forEach(line -> columns.put(line.group(1), line.group(2)));
    return columns;
  }

  public List<String> addedColumns() {
    return addedColumns;
  }

  public List<TableStatement> statements() {
    return List.copyOf(statements);
  }

  public List<TableStatement> scans() {
    return List.copyOf(scans);
  }

  public SimpleStatement truncation(CassandraSettings settings) {
    return new TableStatement("TRUNCATE %s." + name())
        .with(settings)
        .setTimeout(Duration.ofMinutes(1));
  }
}
