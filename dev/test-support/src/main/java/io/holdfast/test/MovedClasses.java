// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Lets the compiled tests of a release follow internal classes that have moved or got another name.
 * Such tests would otherwise have to be listed as differences, and would check nothing any more.
 */
final class MovedClasses extends Remapper {
  private static final String INTERNAL = "io/holdfast/internal/";

  /** Today's name for each former one, both below {@link #INTERNAL}. */
  private final Properties names = new Properties();

  private MovedClasses() {}

  /**
   * Writes the classes of a folder to another one, with today's names.
   *
   * @param list has a line {@code former = today} for each class
   */
  static void follow(Path list, Path classes, Path target) throws IOException {
    MovedClasses moves = new MovedClasses();
    moves.names.load(new StringReader(Files.readString(list)));
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
        ClassWriter renamed = new ClassWriter(0);
        new ClassReader(Files.readAllBytes(file)).accept(new ClassRemapper(renamed, moves), 0);
        Path copy = target.resolve(classes.relativize(file));
        Files.createDirectories(copy.resolveSibling(""));
        Files.write(copy, renamed.toByteArray());
      }
    }
  }

  @Override
  public String map(String name) {
    String outer = name.split("\\$", 2)[0];
    String moved =
        outer.startsWith(INTERNAL) ? names.getProperty(outer.substring(INTERNAL.length())) : null;
    return moved == null ? name : INTERNAL + moved + name.substring(outer.length());
  }
}
