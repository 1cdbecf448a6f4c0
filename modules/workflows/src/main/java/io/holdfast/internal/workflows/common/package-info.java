// SPDX-License-Identifier: Apache-2.0
/** Asynchronous loops, limits, paged reads and other helpers that know nothing of processes. */
@NullMarked
package io.holdfast.internal.workflows.common;

import org.jspecify.annotations.NullMarked;
