// SPDX-License-Identifier: Apache-2.0
/** The requests of a start, and its checks of the driver's and the servers' settings. */
@NullMarked
package io.holdfast.internal.cassandra.startup;

import org.jspecify.annotations.NullMarked;
