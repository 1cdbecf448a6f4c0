// SPDX-License-Identifier: Apache-2.0
/** The benchmarks of single features, such as deadlines and read models. They need no worker. */
@NullMarked
package io.holdfast.benchmarks.feature;

import org.jspecify.annotations.NullMarked;
