// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.reading;

import static io.holdfast.it.fixtures.Stages.failure;
import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.internal.eventstore.WholeStreams;
import io.holdfast.it.fixtures.LoggedWarnings;
import io.holdfast.it.fixtures.OnBothStores;
import io.holdfast.serialization.JsonEventSerializer;
import io.holdfast.test.Patience;
import java.util.Collections;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A stream with one event more than a page. */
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

  @Test
  void aFoldSeesEveryEventOrFails() {
    EventStore store = withLongStream();

    ReadStreamResult read = get(store.readWholeStream(id));

    assertThat(read.events().stream().mapToInt(one -> one.payloadAs(Moved.class).pieces()).sum())
        .isZero();
    assertThat(read.events()).hasSize(10_001);
    assertThat(read.currentVersion()).isEqualTo(10_001);
    assertThat(read.continueFrom()).isEmpty();
    assertThat(failure(WholeStreams.read(store::readStream, id, 10_000), RejectedException.class))
        .hasMessageContainingAll(id, "10,001", "10,000", "streamEvents");
    assertThat(get(store.readWholeStream(type + "|none")).events()).isEmpty();
    failure(store.readWholeStream(""), RejectedException.class);
  }

  @Test
  void aReadWithoutALimitWarnsOnceIfItIsCutShort() {
    EventStore store = withLongStream();
    try (LoggedWarnings log = new LoggedWarnings()) {
      get(store.readWholeStream(id));
      get(store.readStream(id, ReadStreamOptions.all().limit(10)));
      get(store.readStream(id, ReadStreamOptions.all().fromVersion(2)));
      assertThat(log.containing(type)).isEmpty();

      assertThat(get(store.readStream(id)).continueFrom()).hasValue(10_001);
      get(store.withTimeout(Patience.LIMIT).readStream(id));

      assertThat(log.containing(type)).singleElement().asString().contains("readWholeStream");
    }
  }
}
