// SPDX-License-Identifier: Apache-2.0
/** The simulation of processes and deadlines. It is here because it needs the store in memory. */
@NullMarked
package io.holdfast.workflows;

import org.jspecify.annotations.NullMarked;
