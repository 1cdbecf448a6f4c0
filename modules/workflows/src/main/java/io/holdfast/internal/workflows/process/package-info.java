// SPDX-License-Identifier: Apache-2.0
/**
 * The stream of a process, which all stages read and write. {@code ProcessDecider} decides its
 * steps, {@code ProcessState} is its fold, and {@code StoredMessage} is one of its commands or
 * deadlines.
 */
@NullMarked
package io.holdfast.internal.workflows.process;

import org.jspecify.annotations.NullMarked;
