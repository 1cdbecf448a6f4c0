// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.restart;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The state of an actor whose n-th event is the number n. The checksum shows if an event was left
 * out, repeated or reordered. Events and snapshots need only Pekko's own serializers.
 */
record Tally(long count, long checksum) {
  static final Tally EMPTY = new Tally(0, 0);

  /** The only right state after this many events. */
  static Tally after(long events) {
    Tally tally = EMPTY;
    for (long event = 1; event <= events; event++) {
      tally = tally.with(event);
    }
    return tally;
  }

  static Tally ofSnapshot(Object snapshot) {
    String[] numbers = ((String) snapshot).split(" ", 2);
    return new Tally(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
  }

  String snapshot() {
    return count + " " + checksum;
  }

  Tally with(long event) {
    return new Tally(count + 1, checksum * 31 + event);
  }

  List<Long> nextEvents(int events) {
    return LongStream.rangeClosed(count + 1, count + events).boxed().toList();
  }
}
