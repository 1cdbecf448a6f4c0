// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code redact}, which removes a secret that was stored by mistake.
 *
 * <p>It keeps no record of its progress. Instead, it changes the events last: as long as an event
 * has the secret, the next run finds it, and cleans all that was derived from it again.
 */
@NullMarked
package io.holdfast.cli.redact;

import org.jspecify.annotations.NullMarked;
