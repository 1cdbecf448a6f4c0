// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

/** The fate of the node that wrote a stream, before another node uses the stream. */
enum Handover {
  /** It has stopped in order. */
  STOP,
  /** Its process was killed. */
  CRASH,
  /** It still runs, and has stopped the stream's actor, as when a shard moves. */
  LIVE
}
