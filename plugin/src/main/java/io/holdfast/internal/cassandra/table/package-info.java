// SPDX-License-Identifier: Apache-2.0
/** Shared by all tables: definitions, prepared statements, scans, columns and checksums. */
@NullMarked
package io.holdfast.internal.cassandra.table;

import org.jspecify.annotations.NullMarked;
