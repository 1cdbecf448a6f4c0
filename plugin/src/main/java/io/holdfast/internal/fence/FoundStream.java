// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

/**
 * The result of {@link Writer#read}.
 *
 * @param isRecovered whether the read has had the effect of {@link Writer#recover}. Otherwise the
 *     stream must be recovered before it is confirmed or changed
 */
public record FoundStream(RecoveredStream state, boolean isRecovered) {}
