// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.fence;

/**
 * Names a stream whose last write failed with an unknown outcome, and that nothing is recovering at
 * the moment. The journal claims such streams in the background, so that a batch that was stored
 * after all reaches the feed.
 *
 * @param lastOperation an opaque token, which distinguishes this failure from a later one of the
 *     same stream
 */
public record StreamInDoubt(String persistenceId, Object lastOperation) {}
