// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.decider;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.StreamDomainEvent;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CommandIdsTest {
  private static String tag(long version) {
    return CommandIds.tag("s", "command " + version);
  }

  private static StreamDomainEvent<?> event(long version) {
    return new StreamDomainEvent<>(
        "id", "s", "Added", version, 0, 1, EventMetadata.empty(), Set.of(tag(version), "other"));
  }

  @Test
  void keepsAllIdsOfTheWindowAndFewMore() {
    long first = 99_000_000_000L;
    long end = first + 120_000;
    CommandIds ids = new CommandIds(first, List.of());
    for (long version = first; version < end; version += 300) {
      ids =
          ids.after(
              LongStream.range(version, version + 300)
                  .<StreamDomainEvent<?>>mapToObj(CommandIdsTest::event)
                  .toList());
    }
    for (long version = end - 1 - CommandIds.WINDOW; version < end; version += 10) {
      var candidates = ids.candidates(tag(version));
      assertThat(version).isBetween(candidates.getMin(), candidates.getMax());
    }
    assertThat(ids.candidates(tag(first)).getCount()).isZero();
    assertThat(ids.chunks().stream().mapToInt(chunk -> chunk.entries().length).sum())
        .isLessThan(CommandIds.WINDOW + 2_000);
  }
}
