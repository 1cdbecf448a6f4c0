// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.time.Instant;
import java.util.UUID;

/**
 * A writer that waits for its number, with all that another writer needs to make its entry.
 *
 * @param address of the writer's actor system
 * @param schemaVersion the latest one that the writer's build supports
 */
public record Candidate(UUID id, Instant startedAt, String address, int schemaVersion) {}
