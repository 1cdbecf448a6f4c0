// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.metrics;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The values of the meters of one durable subscription, for its instances on this node.
 * Thread-safe.
 */
public final class SubscriptionMeters {
  static final List<String> STATES = List.of("running", "retrying", "paused");

  public record Instance(String state, Duration lag, int parked) {}

  final String store;
  final String name;
  private final Map<Integer, Instance> instances = new ConcurrentHashMap<>();
  private final LongAdder failures = new LongAdder();
  private volatile Duration unattended = Duration.ZERO;

  public SubscriptionMeters(String store, String name) {
    this.store = store;
    this.name = name;
  }

  public void set(int number, Instance values) {
    instances.put(number, values);
  }

  public void remove(int number) {
    instances.remove(number);
  }

  /** Sets the lag for a node without instances: the time for which no other node has run them. */
  public void unattended(Duration time) {
    unattended = time;
  }

  public void failed() {
    failures.increment();
  }

  double failures() {
    return failures.doubleValue();
  }

  double lagSeconds() {
    return instances.values().stream()
        .mapToDouble(one -> one.lag().toMillis() / 1_000.0)
        .max()
        .orElse(unattended.toMillis() / 1_000.0);
  }

  int parked() {
    return instances.values().stream().mapToInt(Instance::parked).sum();
  }

  long instances(String state) {
    return instances.values().stream().filter(one -> one.state().equals(state)).count();
  }
}
