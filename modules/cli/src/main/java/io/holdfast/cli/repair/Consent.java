// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import java.util.Set;

/**
 * The data that the operator has agreed to lose.
 *
 * @param events the ids whose lost last events may be given up
 * @param snapshots the ids whose snapshots may be deleted although no events can rebuild them
 */
record Consent(Set<String> events, Set<String> snapshots) {
  static final Consent NONE = new Consent(Set.of(), Set.of());
}
