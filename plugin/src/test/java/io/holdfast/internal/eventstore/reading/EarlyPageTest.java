// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.reading;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.StreamMetadata;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.criteria.QueryItem;
import io.holdfast.internal.eventstore.reading.StreamInfos.Sized;
import io.holdfast.internal.memory.SizeBound;
import io.holdfast.internal.query.StreamReader.Page;
import io.holdfast.internal.query.StreamReader.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EarlyPageTest {
  private static final StreamReply.Info STATE =
      new StreamReply.Info(1, 0, false, StreamMetadata.none(), 0, false, false);
  private static final SizeBound MEBIBYTE = new SizeBound(1, 1, 1 << 20);
  private static final Sized SETTLED = new Sized(STATE, MEBIBYTE, true);
  private static final Sized UNCONFIRMED = new Sized(STATE, MEBIBYTE, false);
  private static final Page PAGE = new Page(List.of(), OptionalLong.empty(), 0, 0);

  private final List<CompletableFuture<Page>> reads = new ArrayList<>();
  private final List<Runnable> handedOver = new ArrayList<>();

  private EarlyPage begin(Sized preview, @Nullable List<QueryItem> filter) {
    EarlyPage early =
        new EarlyPage(
            stream -> new Range(1, 1, false, Long.MIN_VALUE, filter, stream.sizes()),
            range -> {
              reads.add(new CompletableFuture<>());
              return reads.get(reads.size() - 1);
            },
            /* maxEvents= */ 10);
    early.begin(preview);
    return early;
  }

  private CompletionStage<Page> answer(EarlyPage early, CompletionStage<Sized> query) {
    return early.after(query, () -> handedOver::add, (state, page) -> completedFuture(page));
  }

  @Test
  void aConfirmedPageIsDeliveredOffTheThreadOfTheReply() {
    EarlyPage early = begin(UNCONFIRMED, null);
    reads.get(0).complete(PAGE);
    CompletionStage<Page> result = answer(early, completedFuture(SETTLED));
    assertThat(result).isNotDone();
    handedOver.forEach(Runnable::run);
    assertThat(result).isCompletedWithValue(PAGE);
  }

  @Test
  void anEqualStateDoesNotConfirmThePage() {
    answer(begin(UNCONFIRMED, null), completedFuture(UNCONFIRMED));
    handedOver.forEach(Runnable::run);
    assertThat(reads).hasSize(2);
  }

  @Test
  void aReadThatFailedBeforeTheAnswerIsRetried() {
    EarlyPage early = begin(SETTLED, null);
    reads.get(0).completeExceptionally(new IllegalStateException("an outage"));
    CompletionStage<Page> result = answer(early, completedFuture(SETTLED));
    handedOver.forEach(Runnable::run);
    reads.get(1).complete(PAGE);
    assertThat(result).isCompletedWithValue(PAGE);
  }

  @Test
  void unknownSizesAndFiltersOnUnconfirmedEventsWaitForTheAnswer() {
    begin(new Sized(STATE, SizeBound.NONE, true), null);
    begin(UNCONFIRMED, List.of(new QueryItem(Set.of("Noted"), Set.of())));
    assertThat(reads).isEmpty();
  }

  @Test
  void waitingPagesAreLimitedAndFailedQueriesFreeTheirRoom() {
    for (int round = 0; round < 2; round++) {
      reads.clear();
      CompletableFuture<Sized> query = new CompletableFuture<>();
      for (int i = 0; i < 100; i++) {
        answer(begin(SETTLED, null), query);
      }
      query.completeExceptionally(new IllegalStateException("no answer"));
      assertThat(reads).hasSizeBetween(1, 32);
    }
  }
}
