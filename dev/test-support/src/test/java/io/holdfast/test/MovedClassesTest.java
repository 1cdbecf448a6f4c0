// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

class MovedClassesTest {
  @Test
  void aNestedClassFollowsItsOwnLineOrElseItsOuterClass(@TempDir Path folder) throws IOException {
    Path list = Files.writeString(folder.resolve("list"), "a/Old = b/New\na/Old$One = b/New$First");
    Path classes = Files.createDirectory(folder.resolve("classes"));
    for (String name : List.of("Old", "Old$One", "Old$Two")) {
      ClassWriter empty = new ClassWriter(0);
      empty.visit(Opcodes.V17, 0, "io/holdfast/internal/a/" + name, null, "java/lang/Object", null);
      Files.write(classes.resolve(name + ".class"), empty.toByteArray());
    }

    MovedClasses.follow(list, classes, folder);

    assertThat(folder.resolve("io/holdfast/internal/b").toFile().list())
        .containsExactlyInAnyOrder("New.class", "New$First.class", "New$Two.class");
  }
}
