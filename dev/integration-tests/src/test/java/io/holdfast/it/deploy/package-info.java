// SPDX-License-Identifier: Apache-2.0
/** The steps of {@code docs/operations/deploying.md}, with processes in place of containers. */
@NullMarked
package io.holdfast.it.deploy;

import org.jspecify.annotations.NullMarked;
