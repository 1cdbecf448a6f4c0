// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamCacheTest {
  private final StreamCache cache = new StreamCache(2);

  private CachedStream use(String persistenceId) {
    CachedStream stream = cache.acquire(persistenceId).foundNew();
    cache.release(stream);
    return stream;
  }

  @Test
  void remembersIdleStreamsUpToTheBound() {
    CachedStream a = use("a");
    CachedStream b = use("b");
    assertThat(use("a")).isSameAs(a);
    assertThat(use("b")).isSameAs(b);
  }

  @Test
  void forgetsTheStreamThatWasUsedLeastRecently() {
    CachedStream a = use("a");
    CachedStream b = use("b");
    use("a");
    use("c");
    assertThat(use("a")).isSameAs(a);
    assertThat(use("b")).isNotSameAs(b);
  }

  @Test
  void forgetsEveryIdleStreamWhereTheBoundIsZero() {
    StreamCache forgetful = new StreamCache(0);
    CachedStream first = forgetful.acquire("a");
    forgetful.release(first);
    assertThat(forgetful.acquire("a")).isNotSameAs(first);
  }

  @Test
  void forgetsAStreamOfWhichItKnowsNothing() {
    cache.release(cache.acquire("a"));

    assertThat(cache.find("a")).isNull();
  }

  @Test
  void sharesOneStreamAmongOperationsUnderWay() {
    StreamCache forgetful = new StreamCache(0);
    CachedStream first = forgetful.acquire("a");
    assertThat(forgetful.acquire("a")).isSameAs(first);
    forgetful.release(first);
    assertThat(forgetful.acquire("a")).isSameAs(first);
    forgetful.release(first);
    forgetful.release(first);
    assertThat(forgetful.acquire("a")).isNotSameAs(first);
  }

  @Test
  void keepsStreamsInDoubtWhateverTheBound() {
    StreamCache forgetful = new StreamCache(0);
    CachedStream doubtful = forgetful.acquire("a");
    doubtful.putInDoubt();
    forgetful.release(doubtful);
    assertThat(forgetful.acquire("a")).isSameAs(doubtful);

    doubtful.endTakeover(Tenure.byClaim(1), StreamContent.EMPTY.withHighest(2));
    forgetful.release(doubtful);
    assertThat(forgetful.acquire("a")).isNotSameAs(doubtful);
  }
}
