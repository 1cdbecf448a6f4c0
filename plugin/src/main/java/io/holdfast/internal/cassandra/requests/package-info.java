// SPDX-License-Identifier: Apache-2.0
/**
 * Sends statements, alone or in groups that have the same replicas. All of them pass {@code
 * Requests}.
 */
@NullMarked
package io.holdfast.internal.cassandra.requests;

import org.jspecify.annotations.NullMarked;
