// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads rows page by page. Not thread-safe. */
public final class TableScan<T> {
  /** A row of {@code streams} may have a tombstone, and Cassandra warns of more than 1,000. */
  private static final int MAX_LONG_PAGE_ROWS = 1_000;

  private final Requests requests;
  private final LargestLately largestRow;
  private final String operation;
  private final Function<Row, T> reader;

  /** Null at the end. */
  private @Nullable BoundStatement nextRequest;

  private boolean hasLongPages;

  /**
   * @param largestRow the largest recent row, which decides on the number of rows in a page
   * @param operation the purpose of the scan, as the end of "the request to …"
   */
  public TableScan(
      Requests requests,
      LargestLately largestRow,
      BoundStatement select,
      String operation,
      Function<Row, T> reader) {
    this.requests = requests;
    this.largestRow = largestRow;
    this.nextRequest = select;
    this.operation = operation;
    this.reader = reader;
  }

  /** Saves requests in a table whose rows are all small. Returns this scan. */
  public TableScan<T> inLongPages() {
    hasLongPages = true;
    return this;
  }

  private int pageRows() {
    long rowBytes = largestRow.bytes(); // 0 until a page was read
    int usual = PageSize.firstRows(rowBytes);
    if (!hasLongPages || rowBytes == 0) {
      return usual;
    }
    long fittingInMemory = PageSize.BYTES / PageSize.held(/* rows= */ 1, rowBytes);
    return (int) Math.max(usual, Math.min(MAX_LONG_PAGE_ROWS, fittingInMemory));
  }

  /** The next rows; empty at the end. After a failure, the next call asks for the same rows. */
  public CompletionStage<List<T>> next() {
    BoundStatement select = nextRequest;
    if (select == null) {
      return completedFuture(List.of());
    }
    return requests
        .readPage(select.setPageSize(pageRows()), "%s", operation)
        .thenCompose(page -> {
          nextRequest = page.hasMorePages() ? Requests.following(page) : null;
          List<T> rows = new ArrayList<>(page.remaining());
          int largest = 1;
          for (Row row : page.currentPage()) {
            largest = Math.max(largest, Columns.sizeOf(row));
            rows.add(reader.apply(row));
          }
          largestRow.saw(largest);
          return rows.isEmpty() ? next() : completedFuture(rows);
        });
  }

  /** All rows from here on. */
  public CompletionStage<List<T>> all() {
    return all(new ArrayList<>());
  }

  private CompletionStage<List<T>> all(List<T> before) {
    return next()
        .thenCompose(rows -> {
          before.addAll(rows);
          return rows.isEmpty() ? completedFuture(before) : all(before);
        });
  }
}
