// SPDX-License-Identifier: Apache-2.0
/** Read models of {@code holdfast-jdbc} on H2 and PostgreSQL, and the recipes of their page. */
@NullMarked
package io.holdfast.it.readmodel;

import org.jspecify.annotations.NullMarked;
