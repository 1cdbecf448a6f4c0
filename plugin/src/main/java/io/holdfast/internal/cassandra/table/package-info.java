// SPDX-License-Identifier: Apache-2.0
/**
 * Shared by all tables: definitions, prepared statements, scans, columns and checksums.
 *
 * <p><b>Tests.</b> In this package, start with {@code PageSizeTest} and {@code TokenRangeTest}. In
 * {@code dev/integration-tests}, see {@code it.journal.GoldenRowsTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.table;

import org.jspecify.annotations.NullMarked;
