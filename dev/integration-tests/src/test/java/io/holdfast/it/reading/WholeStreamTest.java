// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.serialization.JsonEventSerializer;
import java.util.Collections;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A stream with one event more than a page, with the default settings. */
class WholeStreamTest extends OnBothStores {
  record Moved(int pieces) {}

  private final String type = "Stock" + UUID.randomUUID();
  private final String id = type + "|17";

  /** Ten thousand pieces come in one by one, and the last event takes them all. */
  private EventStore withLongStream() {
    EventStore store = storeWith(JsonEventSerializer.of(Moved.class));
    var stock = store.streams(type, Moved.class);
    for (int i = 0; i < 10; i++) {
      get(stock.append("17", Collections.nCopies(1_000, new Moved(1))));
    }
    get(stock.append("17", new Moved(-10_000)));
    return store;
  }

  private static int stock(ReadStreamResult read) {
    return read.events().stream().mapToInt(one -> one.payloadAs(Moved.class).pieces()).sum();
  }

  @Test
  void aFoldSeesEveryEventUnlessItAsksForAPage() {
    EventStore store = withLongStream();
    ReadStreamOptions all = ReadStreamOptions.all();

    ReadStreamResult read = get(store.readStream(id));

    assertThat(stock(read)).isZero();
    assertThat(read.currentVersion()).isEqualTo(10_001);
    assertThat(read.readTo()).isEqualTo(10_001);
    assertThat(read.continueFrom()).isEmpty();
    assertThat(stock(get(store.readStream(id, all.limit(20_000))))).isZero();
    assertThat(get(store.readStream(id, all, Long.MAX_VALUE)).continueFrom()).hasValue(10_001);
  }
}
