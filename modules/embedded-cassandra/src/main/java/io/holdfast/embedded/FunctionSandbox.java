// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import io.holdfast.embedded.child.NoSandbox;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Removes the sandbox of user-defined functions from a node whose Java cannot run it.
 *
 * <p>{@link NoSandbox} gets the name of Cassandra's class only in the node's folder. With that name
 * in our jar, it could also hide the sandbox of a Cassandra on the application's class path.
 */
final class FunctionSandbox {
  private static final String SANDBOX = "org/apache/cassandra/security/ThreadAwareSecurityManager";

  /** Cassandra accepts both names. The setting is off by default. */
  private static final List<String> SWITCHES =
      List.of("user_defined_functions_enabled", "enable_user_defined_functions");

  private FunctionSandbox() {}

  /** Throws if the settings turn on user-defined functions, but the node would have no sandbox. */
  static void check(JavaInstallation java, Map<String, String> settings) {
    for (String name : SWITCHES) {
      String value = settings.getOrDefault(name, "false").strip();
      if (java.isNewerThanCassandra() && !value.equalsIgnoreCase("false")) {
        throw new EmbeddedCassandraException(
            Reason.UNSUITABLE_JAVA,
            "The setting %s is %s, but user-defined functions have no sandbox on Java %s at %s. Remove the setting, or use Java 17 or 11. %s"
                .formatted(
                    name, value, java.feature(), java.home(), JavaInstallation.HOW_TO_CHOOSE));
      }
    }
  }

  /**
   * Writes the replacement, or deletes the one of an earlier start.
   *
   * @param classes the first folder of the node's class path
   */
  static void prepare(JavaInstallation java, Path classes) throws IOException {
    Path file = classes.resolve(SANDBOX + ".class");
    if (java.isNewerThanCassandra()) {
      ClassFile classFile = ClassFile.of();
      ClassModel code = classFile.parse(ConfigFiles.childClass(NoSandbox.class.getSimpleName()));
      ClassDesc name = ClassDesc.ofInternalName(SANDBOX);
      Files.createDirectories(file.getParent());
      Files.write(file, classFile.transformClass(code, name, ClassTransform.ACCEPT_ALL));
    } else {
      Files.deleteIfExists(file);
    }
  }
}
