// SPDX-License-Identifier: Apache-2.0
/** The manual of the latest release against this build, and the upgrade steps that it needs. */
@NullMarked
package io.holdfast.it.manual;

import org.jspecify.annotations.NullMarked;
