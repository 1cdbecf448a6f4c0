// SPDX-License-Identifier: Apache-2.0
/**
 * Deletes the events of streams that nobody uses: see {@link
 * io.holdfast.workflows.expiry.StreamExpiry}.
 */
@NullMarked
package io.holdfast.workflows.expiry;

import org.jspecify.annotations.NullMarked;
