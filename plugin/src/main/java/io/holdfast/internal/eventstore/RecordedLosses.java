// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore;

import io.holdfast.eventstore.EventStore;
import io.holdfast.feed.FeedFilter;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.calls.Refusals;
import io.holdfast.internal.eventstore.codec.ContentReading;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** Tells a reader that needs whole streams of losses. The feed delivers what is left of them. */
public final class RecordedLosses {
  private RecordedLosses() {}

  /**
   * A source without elements, which fails if nodes refuse a stream that the filter may select.
   *
   * @param store a view of {@link ContentReading}
   */
  public static <T> Source<T, NotUsed> check(EventStore store, FeedFilter filter) {
    return Source.<List<T>>lazyCompletionStage(() ->
            Stages.translated(
                    ((StreamEventStore) store).backend().requireServed(filter::includesStream),
                    failure -> Refusals.readFailure(Refusals.ALL_STREAMS, failure))
                .thenApply(done -> List.<T>of()))
        .flatMapConcat(Source::from);
  }
}
