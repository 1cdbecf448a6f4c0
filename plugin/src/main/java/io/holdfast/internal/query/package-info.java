// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the settled events of one persistence id without its actor.
 *
 * <p><b>Tests.</b> In this package, start with {@code PageBuilderTest} and {@code
 * QuerySettingsTest}. In {@code dev/integration-tests}, see {@code it.query} and {@code
 * it.reading}.
 */
@NullMarked
package io.holdfast.internal.query;

import org.jspecify.annotations.NullMarked;
