// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.InvalidQueryException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import io.holdfast.cli.common.Pace;
import io.holdfast.cli.keyspace.ToolSession;
import io.holdfast.internal.cassandra.retries.Failures;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends queries to the source, at a limited rate, and retries them. Thread-safe. Methods block, and
 * fail with a {@link StorageException}.
 */
final class SourceSession implements AutoCloseable {
  private static final int ATTEMPTS = 5;
  private static final int FIRST_PAGE_ROWS = 32;
  private static final int MAX_PAGE_ROWS = 2_000;
  private static final int PAGE_BYTES = 512 << 10;

  /** This many rows without their content count as one, for the rate and for the first page. */
  private static final int KEYS_PER_ROW = 10;

  /** The factor by which a page grows at most, and shrinks after a failure. */
  private static final int STEP = 8;

  private final ToolSession connection;
  private final CqlSession session;

  private final Pace pace;

  SourceSession(ToolSession connection, Pace pace) {
    this.connection = connection;
    this.session = connection.session();

    this.pace = pace;
  }

  boolean hasTable(CqlIdentifier keyspace, CqlIdentifier table) {
    return connection.columns(keyspace.asInternal()).containsKey(table.asInternal());
  }

  /**
   * @throws IllegalArgumentException if Cassandra refuses the query
   */
  PreparedStatement prepare(String query, ConsistencyLevel consistency) {
    try {
      return session.prepare(
          SimpleStatement.newInstance(query)
              .setExecutionProfileName(connection.profile())
              .setConsistencyLevel(consistency)
              .setIdempotent(true));
    } catch (InvalidQueryException e) {
      throw new IllegalArgumentException(
          "This is no table of pekko-persistence-cassandra 1.x: %s (%s)"
              .formatted(e.getMessage(), query),
          e);
    } catch (DriverException e) {
      throw failure(e);
    }
  }

  Rows read(PreparedStatement query, Object... values) {
    return new Rows(query.bind(values), /* rowsCountedAsOne= */ 1);
  }

  /** For a query that selects only keys and numbers. */
  Rows readKeys(PreparedStatement query, Object... values) {
    return new Rows(query.bind(values), KEYS_PER_ROW);
  }

  private static StorageException failure(DriverException e) {
    return new StorageException("the old tables cannot be read: " + e.getMessage(), Effect.NONE, e);
  }

  /** The rows of a query. Pages are sized by the bytes of the rows so far. Not thread-safe. */
  final class Rows {
    private final int rowsCountedAsOne;
    private @Nullable BoundStatement query; // for the next page; null after the last one
    private Iterator<Row> page = Collections.emptyIterator();
    private int pageRows;
    private int maxPageRows = MAX_PAGE_ROWS;

    private Rows(BoundStatement query, int rowsCountedAsOne) {
      this.rowsCountedAsOne = rowsCountedAsOne;
      this.pageRows = FIRST_PAGE_ROWS * rowsCountedAsOne;
      this.query = query;
    }

    /** The next row; null at the end. */
    @Nullable Row next() {
      while (!page.hasNext()) {
        if (query == null) {
          return null;
        }
        fetch(query);
      }
      return page.next();
    }

    void forEach(Consumer<Row> action) {
      for (Row row = next(); row != null; row = next()) {
        action.accept(row);
      }
    }

    private void fetch(BoundStatement statement) {
      ResultSet answer = execute(statement);
      ByteBuffer pagingState = answer.getExecutionInfo().getPagingState();
      List<Row> rows = new ArrayList<>();
      for (int left = answer.getAvailableWithoutFetching(); left > 0; left--) {
        rows.add(answer.one());
      }
      int rowBytes = answer.getExecutionInfo().getResponseSizeInBytes() / Math.max(1, rows.size());
      int fitting = PAGE_BYTES / Math.max(1, rowBytes);
      pageRows = Math.max(1, Math.min(fitting, Math.min(maxPageRows, pageRows * STEP)));
      query = pagingState == null ? null : statement.setPagingState(pagingState);
      page = rows.iterator();
      pace.count(Math.max(1, rows.size() / rowsCountedAsOne));
    }

    /** A page may fail for its bytes or its tombstones, so each retry asks for fewer rows. */
    private ResultSet execute(BoundStatement statement) {
      for (int attempt = 1; ; attempt++) {
        try {
          return session.execute(statement.setPageSize(pageRows));
        } catch (DriverException e) {
          boolean tombstones = Failures.isTooManyTombstones(failure(e));
          boolean isLastAttempt = tombstones ? pageRows == 1 : attempt >= ATTEMPTS;
          if (isLastAttempt || e instanceof QueryValidationException) {
            throw failure(e);
          }
          pageRows = Math.max(1, pageRows / STEP);
          if (tombstones) {
            maxPageRows = pageRows;
          } else {
            pace.pause(Duration.ofMillis(250L << attempt));
          }
        }
      }
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
