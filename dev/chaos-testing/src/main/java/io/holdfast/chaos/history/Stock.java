// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.history;

/**
 * The state of a stream that {@linkplain Operation.Command commands} write.
 *
 * @param version the number of its events
 * @param digest a hash of its events. It distinguishes states with the same version and amount
 */
public record Stock(long version, long amount, long digest) {
  /** The state of a new stream. */
  public static final Stock EMPTY = new Stock(0, 0, 0);

  /**
   * The payload of an event.
   *
   * @param part the event's place in its command, from 0
   * @param decidedOn the state that the decider was given
   */
  public record Changed(String command, int part, long change, Stock decidedOn) {}

  /** A stored event. */
  public record Entry(Event event, Changed payload) {}

  /** The state after one more event. */
  public Stock after(Changed event) {
    return new Stock(
        version + 1,
        amount + event.change(),
        1_000_003 * digest + event.command().hashCode() + event.part());
  }

  /** Whether the amount stays at 0 or above. The decider refuses other commands. */
  public boolean allows(Operation.Command command) {
    return amount + command.events() * command.change() >= 0;
  }

  @Override
  public String toString() {
    return "%s in stock at version %s (%s)".formatted(amount, version, Long.toHexString(digest));
  }
}
