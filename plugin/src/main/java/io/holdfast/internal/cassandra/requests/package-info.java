// SPDX-License-Identifier: Apache-2.0
/**
 * Sends statements, alone or in groups that have the same replicas. All of them pass {@code
 * Requests}.
 *
 * <p><b>Tests.</b> In this package, start with {@code DiskPaceTest} and {@code InLimitsTest}. In
 * {@code dev/integration-tests}, see {@code it.journal.GroupedWritesTest} and {@code
 * it.failure.ShortPagesTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.requests;

import org.jspecify.annotations.NullMarked;
