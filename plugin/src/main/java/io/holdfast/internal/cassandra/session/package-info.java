// SPDX-License-Identifier: Apache-2.0
/**
 * The driver's session: its settings, its codec, and its limit for requests in flight.
 *
 * <p><b>Tests.</b> In this package, start with {@code CassandraSettingsTest} and {@code
 * RequestQueueTest}. In {@code dev/integration-tests}, see {@code it.journal.SharedSessionTest}.
 */
@NullMarked
package io.holdfast.internal.cassandra.session;

import org.jspecify.annotations.NullMarked;
