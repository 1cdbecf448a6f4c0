// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Lets the compiled tests of a release follow internal classes that have moved or got another name.
 * Such tests would otherwise have to be listed as differences, and would check nothing any more.
 */
final class MovedClasses extends Remapper {
  private static final String ROOT = "io/holdfast";
  private static final String INTERNAL = ROOT + "/internal/";

  /**
   * Today's name for each former one: below {@link #ROOT} if it begins with a slash, and otherwise
   * below {@link #INTERNAL}.
   */
  private final Properties names = new Properties();

  private MovedClasses() {
    super(Opcodes.ASM9);
  }

  /**
   * Writes the classes of a folder to another one, with today's names.
   *
   * @param list has a line {@code former = today} for each class, and for each nested one with a
   *     new name. A line for a package moves its other classes, with their tests
   */
  static void follow(Path list, Path classes, Path target) throws IOException {
    MovedClasses moves = new MovedClasses();
    moves.names.load(new StringReader(Files.readString(list)));
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
        ClassWriter renamed = new ClassWriter(0);
        ClassReader reader = new ClassReader(Files.readAllBytes(file));
        reader.accept(new ClassRemapper(renamed, moves), 0);
        Path copy = target.resolve(moves.map(reader.getClassName()) + ".class");
        Files.createDirectories(copy.resolveSibling(""));
        Files.write(copy, renamed.toByteArray());
      }
    }
  }

  @Override
  public String map(String name) {
    String outer = name.split("\\$", 2)[0];
    String folder = outer.substring(0, Math.max(0, outer.lastIndexOf('/')));
    for (String former : List.of(name, outer, folder)) {
      String base = former.startsWith(INTERNAL) ? INTERNAL : ROOT;
      String moved =
          former.startsWith(base) ? names.getProperty(former.substring(base.length())) : null;
      if (moved != null) {
        return base + moved + name.substring(former.length());
      }
    }
    return name;
  }
}
