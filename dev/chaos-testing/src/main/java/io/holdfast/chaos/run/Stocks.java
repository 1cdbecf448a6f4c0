// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Names the one stream to which all clients send their new commands. Thread-safe. */
final class Stocks {
  /** Then the next stream begins, which may have another owner. */
  private static final int COMMANDS_TO_A_STREAM = 300;

  private final AtomicLong commands = new AtomicLong();

  /** The stream of a new command. */
  String next() {
    return stream(commands.getAndIncrement() / COMMANDS_TO_A_STREAM);
  }

  /** All that were ever used. */
  List<String> used() {
    long streams = (commands.get() + COMMANDS_TO_A_STREAM - 1) / COMMANDS_TO_A_STREAM;
    return LongStream.range(0, streams).mapToObj(Stocks::stream).toList();
  }

  private static String stream(long number) {
    return Consumers.STREAMS + "stock-" + number;
  }
}
