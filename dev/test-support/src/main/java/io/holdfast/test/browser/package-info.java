// SPDX-License-Identifier: Apache-2.0
/** Drives a headless Chromium. Its users need Jackson and axe-core on their class path. */
@NullMarked
package io.holdfast.test.browser;

import org.jspecify.annotations.NullMarked;
