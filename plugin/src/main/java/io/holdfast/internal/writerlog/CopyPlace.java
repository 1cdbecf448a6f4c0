// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.UUID;

/**
 * Where the copy of a batch is stored. Every row of the batch names this place.
 *
 * @param writer the writer of the batch
 * @param position the writer's next free log position when it issued the batch
 */
public record CopyPlace(UUID writer, long position) {}
