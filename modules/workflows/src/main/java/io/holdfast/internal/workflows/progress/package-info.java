// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers how far a manager has come. {@code ProgressLog} stores that, {@code Positions} decides
 * where a reset resumes, and {@code LostWork} finds the work that a restore has undone.
 */
@NullMarked
package io.holdfast.internal.workflows.progress;

import org.jspecify.annotations.NullMarked;
