// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.fence;

import io.holdfast.it.fixtures.CqlGate;
import io.holdfast.it.fixtures.CqlRequest;

/** The requests of a claim, in their order. */
enum ClaimStep {
  OWNERSHIP_READ(CqlRequest.OWNERSHIP_READ, 1, Previous.CREATOR),
  CONTEST(CqlRequest.CONTEST, 1, Previous.CREATOR),
  SECOND_LOOK(CqlRequest.OWNERSHIP_READ, 2, Previous.CREATOR),
  REVOCATION(CqlRequest.REVOCATION, 1, Previous.CREATOR),
  EPOCH_READ(CqlRequest.EPOCH_READ, 1, Previous.CLAIMER),
  REPEATED_CLEARING(CqlRequest.CLEARING, 1, Previous.IDLE_CLAIMER),
  TAIL_READ(CqlRequest.TAIL_READ, 1, Previous.CREATOR),
  LAST_BATCH_READ(CqlRequest.LAST_BATCH_READ, 1, Previous.CREATOR),
  FIRST_CLAIM(CqlRequest.FIRST_CLAIM, 1, Previous.CREATOR),
  OWNERSHIP_UPDATE(CqlRequest.OWNERSHIP_UPDATE, 1, Previous.CLAIMER),
  CLEARING(CqlRequest.CLEARING, 1, Previous.CREATOR);

  /** Whom the stream is taken from, for the step to be taken. */
  enum Previous {
    /** It has created the stream, and nobody has claimed it yet. */
    CREATOR,
    CLAIMER,
    /** It has written nothing. */
    IDLE_CLAIMER
  }

  private final CqlRequest request;
  private final int occurrence;
  private final Previous previous;

  ClaimStep(CqlRequest request, int occurrence, Previous previous) {
    this.request = request;
    this.occurrence = occurrence;
    this.previous = previous;
  }

  void arm(CqlGate gate, String stream, CqlGate.Side side) {
    gate.freezeAt(request.of(stream), occurrence, side);
  }

  Previous previous() {
    return previous;
  }
}
