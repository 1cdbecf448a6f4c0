// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.latency;

/** The cases of {@link ZoneBenchmark}, in the order of a turn. All but the last have one client. */
enum ZoneCase {
  APPEND("append to a warm stream"),
  COMMAND("command with a cached state"),
  PERSIST("`persist` of an actor"),
  READ("`readStream`"),
  VERSION("`getStreamVersion`"),
  UNCACHED("command without a cached state"),
  NEW("append to a new stream"),
  DEPLOYED("first command after a deployment"),
  TRANSFER("transfer between two streams"),
  HANDLER("from append to a reader of the feed"),
  CLIENTS_64("append to a warm stream, 64 clients");

  final String label;

  ZoneCase(String label) {
    this.label = label;
  }
}
