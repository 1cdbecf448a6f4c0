// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import io.holdfast.cli.common.Printable;

/**
 * A setting that needs action before the application starts on Holdfast. It never has the setting's
 * value, which may be a secret.
 */
record SettingAdvice(String path, String action) {
  String line() {
    return Printable.of("setting: %s: %s".formatted(path, action));
  }
}
