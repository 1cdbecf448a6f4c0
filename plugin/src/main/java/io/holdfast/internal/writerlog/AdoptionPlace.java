// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.writerlog;

import java.util.UUID;

/**
 * The row of a log that has adopted a batch. It is recorded only after the adoption has completed,
 * so readers take that row.
 */
public record AdoptionPlace(UUID writer, long position) {}
