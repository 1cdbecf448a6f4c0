// SPDX-License-Identifier: Apache-2.0
/** The databases of a run, with slower disks and networks if the run asks for them. */
@NullMarked
package io.holdfast.benchmarks.database;

import org.jspecify.annotations.NullMarked;
