// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

import io.holdfast.benchmarks.harness.Figures;
import io.holdfast.benchmarks.harness.Measurement;
import io.holdfast.benchmarks.load.ClosedLoop;
import io.holdfast.benchmarks.load.Use;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The loads of {@link LatencyCommand}. Each client waits for each answer. It has its own stream,
 * except in the busy cases and in some transactions.
 */
enum LatencyCase {
  CLIENTS_1(1),
  CLIENTS_16(16),
  CLIENTS_64(64),
  CLIENTS_200(200),
  /** Each append creates a stream. */
  NEW_1(1),
  NEW_64(64),
  /** Each append has three events. */
  BATCH_1(1),
  /** See {@link FixedRate}. */
  FIXED_RATE(0),
  /** {@code JobCase.FOLLOW} in scattered order, at its steady rate. */
  JOB(0),
  /** The first use of streams that another node wrote. Each request has its own stream. */
  STOP_READ_1(Handover.STOP, Use.READ, 1),
  STOP_READ_64(Handover.STOP, Use.READ, 64),
  STOP_APPEND_1(Handover.STOP, Use.APPEND, 1),
  STOP_APPEND_64(Handover.STOP, Use.APPEND, 64),
  STOP_COMMAND_1(Handover.STOP, Use.COMMAND, 1),
  STOP_COMMAND_64(Handover.STOP, Use.COMMAND, 64),
  STOP_ACTOR_1(Handover.STOP, Use.ACTOR, 1),
  STOP_ACTOR_64(Handover.STOP, Use.ACTOR, 64),
  CRASH_READ_1(Handover.CRASH, Use.READ, 1),
  CRASH_READ_64(Handover.CRASH, Use.READ, 64),
  CRASH_APPEND_1(Handover.CRASH, Use.APPEND, 1),
  CRASH_APPEND_64(Handover.CRASH, Use.APPEND, 64),
  CRASH_COMMAND_1(Handover.CRASH, Use.COMMAND, 1),
  CRASH_COMMAND_64(Handover.CRASH, Use.COMMAND, 64),
  CRASH_ACTOR_1(Handover.CRASH, Use.ACTOR, 1),
  CRASH_ACTOR_64(Handover.CRASH, Use.ACTOR, 64),
  LIVE_READ_1(Handover.LIVE, Use.READ, 1),
  LIVE_READ_64(Handover.LIVE, Use.READ, 64),
  LIVE_APPEND_1(Handover.LIVE, Use.APPEND, 1),
  LIVE_APPEND_64(Handover.LIVE, Use.APPEND, 64),
  LIVE_COMMAND_1(Handover.LIVE, Use.COMMAND, 1),
  LIVE_COMMAND_64(Handover.LIVE, Use.COMMAND, 64),
  LIVE_ACTOR_1(Handover.LIVE, Use.ACTOR, 1),
  LIVE_ACTOR_64(Handover.LIVE, Use.ACTOR, 64),
  /** See {@link Replay}. */
  REPLAY(null, Use.COMMAND, 1),
  /** All clients send commands to one stream; see {@link BusyStream}. */
  BUSY_1(null, Use.COMMAND, 1),
  BUSY_64(null, Use.COMMAND, 64),
  /** The clients are spread over three nodes. */
  BUSY_NODES(null, Use.COMMAND, 64),
  /** The yardstick: appends at any version instead of commands. */
  BUSY_APPENDS(null, Use.APPEND, 64),
  /** The yardstick of the transactions: a command with one event. */
  COMMAND_1(1),
  /** A transaction of commands to two warm streams. */
  TRANSFER_1(1),
  FIVE_STREAMS_1(1),
  /** A new account with a unique key. */
  SIGN_UP_1(1),
  /** The same with personal data, for which a key is created. */
  ENCRYPTED_SIGN_UP_1(1),
  /** Transfers between random pairs of eight streams. */
  TRANSFER_16(16),
  /** Transactions of the client's own stream and one item. */
  SALE_64(64),
  /** The same with shared commits. */
  SHARED_SALE_64(64),
  /** A burst of new orders, whose processes each send a command to one item. */
  SEND_64(64);

  final @Nullable Handover handover;
  final Use use;
  final int clients;

  LatencyCase(int clients) {
    this(null, Use.APPEND, clients);
  }

  LatencyCase(@Nullable Handover handover, Use use, int clients) {
    this.handover = handover;
    this.use = use;
    this.clients = clients;
  }

  /** Whether it needs several nodes, and so belongs to {@link ColdBenchmark}. */
  boolean isCold() {
    return handover != null || this == REPLAY;
  }

  /** Whether it belongs to {@link BusyBenchmark}. */
  boolean isBusy() {
    return name().startsWith("BUSY_");
  }

  /** Whether it belongs to {@link TransactionBenchmark}. */
  boolean isOfTransactions() {
    return EnumSet.range(COMMAND_1, SEND_64).contains(this);
  }

  /** The nodes of a busy case. */
  int nodes() {
    return this == BUSY_NODES ? 3 : 1;
  }

  /**
   * The case with many clients that runs the code of this cold one. A killed node looks alive in
   * the tables, and a live one needs no new process.
   */
  LatencyCase warmUp() {
    Handover similar = this == REPLAY || handover == Handover.STOP ? Handover.STOP : Handover.LIVE;
    return valueOf(similar + "_" + use + "_64");
  }

  /**
   * Runs the clients of this case. Their first appends, which may load streams, are not measured.
   */
  Figures runClients(Duration window, ClosedLoop.Requests append) throws Exception {
    ClosedLoop.send(clients, append::send);
    Measurement measured =
        ClosedLoop.measure(clients, new Measurement.Recorder(window, List.of()), append);
    return Figures.inMillis(measured.count() + 2L * clients - 1, measured, Figures.APPEND_RATE);
  }

  boolean hasConsumer() {
    return this == FIXED_RATE || this == JOB;
  }

  boolean createsStreams() {
    return this == NEW_1 || this == NEW_64;
  }

  int events() {
    return this == BATCH_1 ? 3 : 1;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
