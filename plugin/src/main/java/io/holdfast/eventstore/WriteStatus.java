// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

/**
 * Whether a call has stored its events or its change. Every outcome and every {@link
 * EventStoreException} returns one from {@code writeStatus()}.
 *
 * <pre>{@code
 * switch (outcome.writeStatus()) {
 *   case STORED -> confirm();
 *   case NOT_STORED -> refund();
 *   case UNKNOWN -> retryWithTheSameIds();
 * }
 * }</pre>
 */
public enum WriteStatus {
  /**
   * The call has succeeded. Its events, if it had any, are stored by it or by an earlier call with
   * the same ids.
   */
  STORED,

  /**
   * This call has stored nothing, and never will. If it was a retry, the earlier call may still
   * have been stored.
   */
  NOT_STORED,

  /** The call may be stored, now or later. {@link UnknownOutcomeException} says how to find out. */
  UNKNOWN
}
