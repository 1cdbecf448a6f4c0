// SPDX-License-Identifier: Apache-2.0
/** Upgrades: nodes of the latest release beside those of this build, and the schema version. */
@NullMarked
package io.holdfast.cli.upgrade;

import org.jspecify.annotations.NullMarked;
