// SPDX-License-Identifier: Apache-2.0
/** Holdfast and its peers as subjects of a measurement, and the meter for their costs. */
@NullMarked
package io.holdfast.benchmarks.subject;

import org.jspecify.annotations.NullMarked;
