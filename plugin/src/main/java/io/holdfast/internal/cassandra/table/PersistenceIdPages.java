// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.table;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.internal.cassandra.requests.Requests;
import io.holdfast.internal.errors.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The ids in a table, in the order of their tokens, page by page. While one page is used, the next
 * one is on its way. Not thread-safe: call {@link #next} again only when its stage is complete.
 */
public final class PersistenceIdPages {
  /**
   * An id and its place in the order.
   *
   * @param token the token that Cassandra's partitioner gives the id; in theory, two ids may have
   *     the same token
   * @param properties those of a stream, if it has any
   */
  public record Entry(String persistenceId, long token, @Nullable String properties) {
    public Entry(String persistenceId, long token) {
      this(persistenceId, token, null);
    }
  }

  private final Requests requests;
  private final String operation;
  private final Function<Row, Optional<Entry>> reader;
  private @Nullable CompletionStage<AsyncResultSet> ahead;

  /**
   * @param operation the purpose of the requests, as the end of "the request to …"
   * @param reader the id in a row; empty if the row does not count
   */
  public PersistenceIdPages(
      Requests requests,
      BoundStatement select,
      String operation,
      Function<Row, Optional<Entry>> reader) {
    this.requests = requests;
    this.operation = operation;
    this.reader = reader;
    this.ahead = requests.send(select, operation);
  }

  /**
   * The next ids, never empty; or an empty optional at the end. Fails with a {@link
   * StorageException}.
   */
  public CompletionStage<Optional<List<Entry>>> next() {
    CompletionStage<AsyncResultSet> current = ahead;
    return current == null ? completedFuture(Optional.empty()) : current.thenCompose(this::take);
  }

  private CompletionStage<Optional<List<Entry>>> take(AsyncResultSet page) {
    List<Entry> entries = new ArrayList<>(page.remaining());
    for (Row row : page.currentPage()) {
      reader.apply(row).ifPresent(entries::add);
    }
    ahead = page.hasMorePages() ? requests.nextPage(page, operation) : null;
    return entries.isEmpty() ? next() : completedFuture(Optional.of(entries));
  }

  /**
   * The ids of all pages, which are read as fast as ids are requested. Run it once, and do not call
   * {@link #next} then. It fails with a {@link StorageException} without effect.
   */
  public Source<String, NotUsed> ids() {
    return Source.<PersistenceIdPages, List<Entry>>unfoldAsync(
            this,
            pages ->
                StorageException.withoutEffect(pages.next())
                    .thenApply(page -> page.map(entries -> Pair.create(pages, entries))))
        .mapConcat(entries -> entries)
        .map(Entry::persistenceId);
  }
}
