// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The requests that the shop has acknowledged, and what it has promised with them. */
final class Receipts {
  /** The only deposit into each wallet. */
  static final long DEPOSIT_CENTS = 100_000;

  static final String NAME_PREFIX = "Lovelace-";

  record Customer(String id, String email) {
    String name() {
      return NAME_PREFIX + id + ".";
    }
  }

  /** When a customer means to pay. */
  enum Habit {
    PROMPTLY,
    AFTER_CANCELLATION,
    NEVER
  }

  record Order(
      String id, Customer customer, long cents, Instant payBy, Habit habit, boolean earnsBonus) {}

  record Fee(String id, String wallet, long cents, boolean deferred, boolean refused) {}

  final List<Customer> customers = new ArrayList<>();
  final List<Customer> erased = new ArrayList<>();

  /** Those who were told that their address is taken. */
  final List<Customer> turnedAway = new ArrayList<>();

  final List<String> wallets = new ArrayList<>();
  final List<Order> orders = new ArrayList<>();
  final List<Order> withReminder = new ArrayList<>();
  final List<Fee> fees = new ArrayList<>();
  final List<String> visits = new ArrayList<>();

  /** When the client had the acknowledgement of each payment. */
  final Map<Order, Instant> payments = new ConcurrentHashMap<>();

  boolean isPaidInTime(Order order) {
    return payments.getOrDefault(order, Instant.MAX).isBefore(order.payBy());
  }
}
