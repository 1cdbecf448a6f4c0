// SPDX-License-Identifier: Apache-2.0
/** The driver's session: its settings, its codec, and its limit for requests in flight. */
@NullMarked
package io.holdfast.internal.cassandra.session;

import org.jspecify.annotations.NullMarked;
