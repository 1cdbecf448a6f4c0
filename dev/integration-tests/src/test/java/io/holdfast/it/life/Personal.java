// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.life;

import java.util.Optional;

/** A payload with a customer's name, which is encrypted with that customer's key. */
interface Personal {
  String customer();

  String name();

  Personal redacted();

  static Optional<Personal> in(Object payload) {
    return payload instanceof Personal personal ? Optional.of(personal) : Optional.empty();
  }
}
