// SPDX-License-Identifier: Apache-2.0
/** The types and tags by which queries and filters select events. */
@NullMarked
package io.holdfast.internal.criteria;

import org.jspecify.annotations.NullMarked;
