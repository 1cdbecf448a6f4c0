// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** When a revocation has served, and is removed. */
class RevocationInboxTest {
  private static final Owner CREATOR = new Owner(new UUID(0, 1), 9);
  private static final Owner OTHER = new Owner(new UUID(0, 2), 11);

  private StreamOwnership row =
      StreamOwnership.afterBids(null, Stream.of(CREATOR, OTHER).sorted().map(Bid::birth).toList());

  private int stored = 1;
  private int deleted;

  private CompletionStage<?> answer(String request) {
    return switch (request) {
      case "readRevocations" ->
          completedFuture(
              IntStream.range(deleted, stored)
                  .mapToObj(id -> new Revocation(new UUID(1, id), Map.of("s", CREATOR.epoch())))
                  .toList());
      case "readOwnership" -> completedFuture(Optional.of(row));
      case "deleteRevocation" -> {
        deleted++;
        yield completedFuture(null);
      }
      default -> throw new AssertionError(request);
    };
  }

  private final StreamCache cache = new StreamCache(0);
  private final RevocationInbox inbox =
      new RevocationInbox(
          (FenceStorage<?>)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {FenceStorage.class},
                  (proxy, method, arguments) -> answer(method.getName())),
          CREATOR.writer(),
          cache);

  private void cleanUp() {
    inbox.read().toCompletableFuture().join();
    inbox.cleanUp().toCompletableFuture().join();
  }

  /** Until then a reader without the actor must find the revocation. */
  @Test
  void keepsTheRevocationOfABirthUntilTheStreamIsClaimed() {
    cleanUp();
    assertThat(inbox.openRevocations()).hasSize(1);

    row = row.takenBy(OTHER.writer(), 13, 0);
    cleanUp();
    assertThat(inbox.openRevocations()).isEmpty();
  }

  /** Cassandra warns of a read that passes more than 1,000 tombstones. */
  @Test
  void leavesFewTombstonesHoweverManyRevocationsArriveAtOnce() {
    row = row.takenBy(OTHER.writer(), 13, 0);
    stored = 999;
    cleanUp();
    assertThat(deleted).isEqualTo(999);
    assertThat(inbox.isFull()).isFalse();

    stored = 3_000;
    cleanUp();
    assertThat(deleted).isEqualTo(999);
    assertThat(inbox.isFull()).isTrue();
  }

  private void letAStreamBeInDoubt() {
    CachedStream stream =
        cache
            .acquire("s")
            .foundOwned(Tenure.byClaim(CREATOR.epoch()), StreamContent.EMPTY.withHighest(1));
    stream.putInDoubt();
    cache.release(stream);
  }

  @Test
  void forgetsAStreamInDoubtOnceAnotherWriterHasClaimedIt() {
    letAStreamBeInDoubt();
    cleanUp();
    assertThat(cache.find("s")).isNotNull();

    row = row.takenBy(OTHER.writer(), 13, 0);
    cleanUp();
    assertThat(cache.find("s")).isNull();
  }

  /** The writer's own claim has no outcome yet. */
  @Test
  void keepsAStreamInDoubtThatItsWriterHasClaimed() {
    letAStreamBeInDoubt();
    row = row.takenBy(CREATOR.writer(), 13, 0);
    cleanUp();
    assertThat(inbox.openRevocations()).isEmpty();
    assertThat(cache.find("s")).isNotNull();
  }

  @Test
  void aLookForTheNoticeMarksNoStreamAsLost() {
    inbox.readNotice().toCompletableFuture().join();
    assertThat(inbox.isLogClosed()).isFalse();
    assertThat(cache.acquire("s").isLost(CREATOR.epoch())).isFalse();
  }
}
