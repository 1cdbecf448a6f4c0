// SPDX-License-Identifier: Apache-2.0
/**
 * The keyspace. {@code Schema} lists its tables, {@code SchemaSetup} creates the missing ones, and
 * {@code SchemaCheck} refuses a keyspace that breaks the guarantees.
 *
 * <p><b>Tests.</b> In this package, start with {@code SchemaTest} and {@code SchemaCheckTest}. In
 * {@code dev/integration-tests}, see {@code it.journal.FirstStartTest} and {@code
 * it.journal.SchemaSettingsTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.schema;

import org.jspecify.annotations.NullMarked;
