// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.cassandra.CassandraStorage;
import io.holdfast.internal.cassandra.table.PersistenceIdPages;
import io.holdfast.internal.cassandra.table.PersistenceIdPages.Entry;
import io.holdfast.internal.cassandra.table.PersistenceIds;
import io.holdfast.internal.settings.Section;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Lists the ids of all streams. Each run of a source reads them again, one page ahead. Thread-safe.
 */
public final class PersistenceIdListings {
  private final ActorSystem system;
  private final CassandraStorage storage;
  private final QuerySettings settings;
  private final Clocks clocks;

  public PersistenceIdListings(
      ActorSystem system, CassandraStorage storage, QuerySettings settings, Clocks clocks) {
    this.system = system;
    this.storage = storage;
    this.settings = settings;
    this.clocks = clocks;
  }

  /** The present ids after {@code afterId}, in an order that never changes. */
  public Source<String, NotUsed> current(Optional<String> afterId) {
    return entries(afterId).map(Entry::persistenceId);
  }

  /** The same ids, each combined with the properties that its stream's actor has stored. */
  public <T> Source<T, NotUsed> withProperties(
      Optional<String> afterId, BiFunction<String, @Nullable String, T> combine) {
    afterId.ifPresent(PersistenceIds::check);
    return entries(afterId).map(entry -> combine.apply(entry.persistenceId(), entry.properties()));
  }

  private Source<Entry, NotUsed> entries(Optional<String> afterId) {
    return PageSource.of(() -> list(afterId), PersistenceIdPages::next, pages -> {});
  }

  /** The listings of the store whose sections have this path. */
  public static PersistenceIdListings of(ActorSystem system, String store) {
    QuerySettings settings = QuerySettings.of(Section.ofStore(system.settings().config(), store));
    return new PersistenceIdListings(
        system, CassandraStorage.of(system, store), settings, Clocks.system());
  }

  private CompletionStage<PersistenceIdPages> list(Optional<String> afterId) {
    return storage
        .connect()
        .thenApply(tables -> tables.streams().readIds(afterId.orElse(null), settings.pageSize()));
  }

  /** The present ids, followed by new ones. All ids are listed repeatedly to find the new ones. */
  public Source<String, NotUsed> live() {
    return PageSource.of(
        () -> completedFuture(new Listing()),
        listing -> listing.next().thenApply(Optional::of),
        listing -> {});
  }

  /** The successive listings of one run of the live source. */
  private final class Listing {
    private final SeenTokens seen = new SeenTokens();
    private @Nullable PersistenceIdPages open;

    /**
     * The ids of the next page that the previous listing did not have. The list is empty at the end
     * of a listing.
     */
    CompletionStage<List<String>> next() {
      PersistenceIdPages pages = open;
      if (pages == null) {
        return list(Optional.empty())
            .thenCompose(opened -> {
              open = opened;
              return next();
            });
      }
      return pages
          .next()
          .thenCompose(page -> page.isPresent() ? completedFuture(unseen(page.get())) : end());
    }

    private List<String> unseen(List<Entry> page) {
      return page.stream()
          .filter(entry -> seen.isNew(entry.token()))
          .map(Entry::persistenceId)
          .toList();
    }

    private CompletionStage<List<String>> end() {
      open = null;
      seen.beginAgain();
      return clocks
          .pause(settings.refreshInterval())
          .thenApplyAsync(passed -> List.of(), system.dispatcher());
    }
  }

  /**
   * Finds the tokens of a listing that the previous listing did not have. Both listings have their
   * tokens in ascending order, so eight bytes for each token are enough. If two ids share a token
   * and one of them is new, the token counts as new once. Not thread-safe.
   */
  static final class SeenTokens {
    private long[] before = new long[0];
    private int position;

    private long[] now = new long[1024];
    private int size;

    /** Whether the token is new. Call this with tokens in ascending order. */
    boolean isNew(long token) {
      if (size == now.length) {
        now = Arrays.copyOf(now, size + size / 2);
      }
      now[size++] = token;
      while (position < before.length && before[position] < token) {
        position++;
      }
      if (position < before.length && before[position] == token) {
        position++;
        return false;
      }
      return true;
    }

    void beginAgain() {
      before = Arrays.copyOf(now, size);
      size = 0;
      position = 0;
    }
  }
}
