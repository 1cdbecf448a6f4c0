// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kafka;

/**
 * How to handle a payload that the store encrypts, either for a subject or with an {@link
 * io.holdfast.serialization.EncryptingEventSerializer}.
 */
public enum EncryptedPayloads {
  /** The event is not published. It fails, and the publisher's failure policy applies. */
  REFUSE,

  /** The event is published without data, like an erased one. */
  LEAVE_OUT,

  /**
   * The payload is published in plaintext. The attribute {@code holdfastsubject} names its subject.
   * An erasure does not reach this copy. So on a store with subjects, the publisher needs {@link
   * KafkaPublisher#announceErasures}, or its subscription needs {@code onErased} or {@code
   * keepsNoPersonalData}.
   */
  SEND_IN_CLEAR
}
