// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import java.util.Objects;
import java.util.stream.Stream;

/** Describes each {@link LatencyCase} in words, for readers of the manual. */
final class CaseLabels {
  private CaseLabels() {}

  /** A case that only another build knows keeps its name. */
  static String of(String name) {
    return Stream.of(LatencyCase.values())
        .filter(load -> load.toString().equals(name))
        .findAny()
        .map(load -> action(load) + clients(load.clients))
        .orElse(name);
  }

  private static String clients(int count) {
    return switch (count) {
      case 0 -> "";
      case 1 -> ", 1 client";
      default -> ", " + count + " clients";
    };
  }

  private static String action(LatencyCase load) {
    return switch (load) {
      case CLIENTS_1, CLIENTS_16, CLIENTS_64, CLIENTS_200 -> "append to a warm stream";
      case NEW_1, NEW_64 -> "append to a new stream";
      case BATCH_1 -> "append of three events";
      case FIXED_RATE -> "append at a fixed rate";
      case JOB -> "append while a consumer follows";
      case REPLAY -> "an event log as commands, with restarts";
      case BUSY_1, BUSY_64 -> "commands from one node";
      case BUSY_NODES -> "commands from three nodes";
      case BUSY_APPENDS -> "plain appends from one node";
      case COMMAND_1 -> "command with one event";
      case TRANSFER_1 -> "transfer between two warm streams";
      case FIVE_STREAMS_1 -> "transaction over five warm streams";
      case SIGN_UP_1 -> "sign-up with a unique key";
      case ENCRYPTED_SIGN_UP_1 -> "sign-up with a unique key and personal data";
      case TRANSFER_16 -> "transfers among eight streams";
      case SALE_64 -> "sales of one item";
      case SHARED_SALE_64 -> "sales of one item with shared commits";
      case SEND_64 -> "orders whose processes send to one item";
      default -> firstUse(load);
    };
  }

  private static String firstUse(LatencyCase load) {
    String request =
        switch (load.use) {
          case READ -> "read";
          case APPEND -> "append";
          case COMMAND -> "command to a decider";
          case ACTOR -> "command to an actor";
        };
    String occasion =
        switch (Objects.requireNonNull(load.handover, load + " needs a label")) {
          case STOP -> "after a restart";
          case CRASH -> "after a crash";
          case LIVE -> "after a move from a running node";
        };
    return "first " + request + " " + occasion;
  }
}
