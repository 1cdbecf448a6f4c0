// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between the events of the API and stored ones, and between their types.
 *
 * <p><b>Tests.</b> Start with {@code EventCodecTest}.
 */
@NullMarked
package io.holdfast.internal.eventstore.codec;

import org.jspecify.annotations.NullMarked;
