// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the configuration and refuses wrong values. The message names the path and the allowed
 * range.
 *
 * <p><b>Tests.</b> In this package, start with {@code SectionTest}, {@code UnknownSettingsTest} and
 * {@code ReleasedSettingsTest}. Elsewhere in this module, see {@code
 * io.holdfast.ReferenceConfigTest}.
 */
@NullMarked
package io.holdfast.internal.settings;

import org.jspecify.annotations.NullMarked;
