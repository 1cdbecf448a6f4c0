// SPDX-License-Identifier: Apache-2.0
/** Drives a headless Chromium. Its users need Selenium, Jackson and axe-core. */
@NullMarked
package io.holdfast.test.browser;

import org.jspecify.annotations.NullMarked;
