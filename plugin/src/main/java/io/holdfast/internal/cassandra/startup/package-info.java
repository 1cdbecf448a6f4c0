// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of a start, and its checks of the driver's and the servers' settings.
 *
 * <p><b>Tests.</b> In this package, start with {@code ServerCheckTest} and {@code KnownTablesTest}.
 * In {@code dev/integration-tests}, see {@code it.journal.StartFailuresTest} and {@code
 * it.failure.CommitLogSyncTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.startup;

import org.jspecify.annotations.NullMarked;
