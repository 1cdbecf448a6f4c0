// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import static net.bytebuddy.matcher.ElementMatchers.named;

import java.io.IOException;
import java.nio.file.Path;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.description.type.TypeDescription;

/**
 * A class of which one method does something else.
 *
 * @param method the only one of its name
 * @param code of {@link PlantedCode}
 */
record ChangedMethod(String className, String method, Class<?> code) implements ChangedClass {
  @Override
  public void write(Path folder) throws IOException {
    TypeDescription type = ChangedClass.describe(className);
    int found = type.getDeclaredMethods().filter(named(method)).size();
    if (found != 1) {
      throw new IllegalStateException(
          "class %s has %s methods '%s' to plant a bug in, not one"
              .formatted(className, found, method));
    }
    ChangedClass.write(type, Advice.to(code).on(named(method)), folder);
  }
}
