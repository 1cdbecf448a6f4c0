// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class PublicApiTest {
  /** Two versions of the source file of a type {@code A}. */
  record Change(String before, String after) {}

  static final List<Change> BREAKS =
      List.of(
          new Change("public class A {}", "class A {}"),
          new Change("public class A {}", "public final class A {}"),
          new Change("public class A {}", "public abstract class A {}"),
          new Change("public class A {}", "public class A { public A(int i) {} }"),
          new Change("public class A<T> {}", "public class A<T extends Number> {}"),
          new Change("public class A extends Exception {}", "public class A extends Error {}"),
          new Change(
              "public class A { public static class B {} }",
              "public class A { protected static class B { public B() {} } }"),
          new Change("public class A { public void m() {} }", "public class A {}"),
          new Change(
              "public class A { public void m() {} }", "public class A { protected void m() {} }"),
          new Change(
              "public class A { public void m() {} }",
              "public class A { public final void m() {} }"),
          new Change(
              "public class A { public void m() {} }",
              "public class A { public static void m() {} }"),
          new Change(
              "public class A { public void m() {} }",
              "public class A { public void m(int... i) {} }"),
          new Change(
              "public class A { public void m() {} }",
              "public class A { public void m() throws Exception {} }"),
          new Change(
              "public class A { public void m(int... i) {} }",
              "public class A { public void m(int[] i) {} }"),
          new Change(
              "public class A { public Class<Long> f; }",
              "public class A { public Class<Short> f; }"),
          new Change(
              "public class A { public int f = 1; }", "public class A { public final int f = 1; }"),
          new Change(
              "public class A extends B {} class B { public void m() {} }",
              "public class A extends B {} class B {}"),
          new Change(
              "public abstract class A {}",
              "public abstract class A { protected abstract void m(); }"),
          new Change(
              "public abstract class A { public void m() {} }",
              "public abstract class A { public abstract void m(); }"),
          new Change(
              "public interface A { void m(); }", "public interface A { void m(); void n(); }"),
          new Change("public interface A {}", "public interface A extends Runnable {}"),
          new Change(
              "public interface A { default void m() {} }", "public interface A { void m(); }"),
          new Change(
              "public interface A { record B() implements A {} }",
              "public sealed interface A { record B() implements A {} }"),
          new Change(
              "public sealed interface A { record B() implements A {} }",
              "public sealed interface A { record B() implements A {} record C() implements A {} }"),
          new Change(
              "public sealed interface A { record B() implements A {} }",
              "public sealed interface A permits A.B, C { record B() implements A {} } record C() implements A {}"),
          new Change(
              "public record A(int i) {}",
              "public record A(int i, int j) { public A(int i) { this(i, 0); } }"),
          new Change("public record A(int i, int j) {}", "public record A(int j, int i) {}"),
          new Change("public enum A { B }", "public enum A { B, C }"),
          new Change("public @interface A {}", "public @interface A { int i(); }"));

  static final List<Change> COMPATIBLE =
      List.of(
          new Change(
              "public class A {}",
              "public class A { public A() {} public A(int i) {} public void m() {} }"),
          new Change("public final class A {}", "public class A {}"),
          new Change("public abstract class A {}", "public class A {}"),
          new Change(
              "public class A { protected final void m() {} }",
              "public class A { public void m() {} }"),
          new Change("public class A { void m() {} } class B {}", "public class A {}"),
          new Change(
              "public class A { public void m(int i) {} }",
              "public class A { @Deprecated public synchronized void m(int j) throws RuntimeException {} }"),
          new Change(
              "public class A extends Thread { public void run() {} }",
              "public class A extends Thread {}"),
          new Change(
              "public class A { public void m() {} }",
              "public class A extends B {} class B { public void m() {} }"),
          new Change(
              "public class A extends Exception {}",
              "public class A extends java.io.IOException {}"),
          new Change(
              "public interface A { void m(); void n(); }",
              "public interface A { void m(); default void n() {} }"),
          new Change(
              "public interface A { void m(); }",
              "public interface A { default void m() {} default void n() {} }"),
          new Change(
              "public record A(int i) {}", "public record A(int i) { public A() { this(0); } }"),
          new Change("public @interface A {}", "public @interface A { int i() default 0; }"));

  private static final Change OVERLOAD =
      new Change(
          "public class A<E> { public final void m(E[] e) {} }",
          "public class A<E> { public final void m(E[] e) {} public <T> void m(Iterable<T> e) {} }");

  private static final List<String> SOURCES =
      Stream.of(BREAKS, COMPATIBLE, List.of(OVERLOAD))
          .flatMap(List::stream)
          .flatMap(change -> Stream.of(change.before(), change.after()))
          .distinct()
          .toList();

  @TempDir static Path classes;

  /** Each source gets a separate package, so that the compiler runs only once. */
  @BeforeAll
  static void compile() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classes.toString()));
    for (String source : SOURCES) {
      Path file = Files.createDirectory(classes.resolve(packageOf(source))).resolve("A.java");
      Files.writeString(file, "package " + packageOf(source) + "; " + source);
      arguments.add(file.toString());
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();
  }

  private static String packageOf(String source) {
    return "v" + SOURCES.indexOf(source);
  }

  private static void check(String source, Path baseline, boolean isRecording) throws Exception {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      new PublicApi(packageOf(source))
          .read(classes, loader)
          .check(new Released(baseline, isRecording));
    }
  }

  @ParameterizedTest
  @FieldSource("BREAKS")
  void aBreakCannotBeRecorded(Change change, @TempDir Path folder) throws Exception {
    Path baseline = folder.resolve("api.txt");
    check(change.before(), baseline, true);

    assertThatThrownBy(() -> check(change.after(), baseline, true))
        .hasMessageContaining("Restore them");
  }

  @Test
  @Tag("released")
  void anOverloadOfAReleasedMethodCannotBeRecorded(@TempDir Path folder) throws Exception {
    Path baseline = folder.resolve("api.txt");
    check(OVERLOAD.before(), baseline, true);

    assertThatThrownBy(() -> check(OVERLOAD.after(), baseline, true))
        .hasMessageContainingAll("new name", "Iterable<T>");
    check(OVERLOAD.before(), baseline, false);
  }

  @ParameterizedTest
  @FieldSource("COMPATIBLE")
  void aCompatibleChangeKeepsAllLines(Change change, @TempDir Path folder) throws Exception {
    Path baseline = folder.resolve("api.txt");
    check(change.before(), baseline, true);
    List<String> released = Files.readAllLines(baseline);

    check(change.after(), baseline, true);

    check(change.after(), baseline, false);
    assertThat(Files.readAllLines(baseline)).containsAll(released);
  }
}
