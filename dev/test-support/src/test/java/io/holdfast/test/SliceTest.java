// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

/** The samples are only discovered. */
class SliceTest {
  private static final int COUNT = 3;

  abstract static class Contract {
    @Test
    @Tag("store")
    void inherited() {}
  }

  static class Store extends Contract {
    @Test
    void ungrouped() {}

    @Test
    @Tag("store")
    @Tag("essential")
    void essential() {}

    @Nested
    @Tag("store")
    class Inner {
      @Test
      void nested() {}
    }
  }

  @Tag("searches")
  static class Searches {
    @Test
    void first() {}

    @Test
    void second() {}

    @Test
    void third() {}
  }

  @Test
  void keepsEverythingWithoutOptions() {
    assertThat(tests(Store.class, new Properties()))
        .containsExactlyInAnyOrder("ungrouped", "essential", "inherited", "nested");
  }

  @Test
  void hasAllTestsOfItsClasses() {
    assertThat(tests(Store.class, slice(1, "a.Test," + Store.class.getName())))
        .containsExactlyInAnyOrder("ungrouped", "essential", "inherited", "nested");
  }

  @Test
  void leavesOutOnlyTheSlicedTestsOfOtherClasses() {
    assertThat(tests(Store.class, slice(1, "a.Test")))
        .containsExactlyInAnyOrder("ungrouped", "essential");
  }

  @Test
  void eachSearchIsInExactlyOneSlice() {
    assertThat(IntStream.rangeClosed(1, COUNT).boxed())
        .flatMap(number -> tests(Searches.class, slice(number, Searches.class.getName())))
        .containsExactlyInAnyOrder("first", "second", "third");
  }

  private static Properties slice(int number, String classes) {
    Properties options = new Properties();
    options.setProperty("test.slice.tags", "(store|searches)&!essential");
    options.setProperty("test.slice.count", Integer.toString(COUNT));
    options.setProperty("test.slice.number", Integer.toString(number));
    options.setProperty("test.slice.classes", classes);
    return options;
  }

  private static List<String> tests(Class<?> sample, Properties options) {
    TestPlan plan =
        LauncherFactory.create()
            .discover(request().selectors(selectClass(sample)).filters(new Slice(options)).build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .flatMap(test -> test.getSource().stream())
        .filter(MethodSource.class::isInstance)
        .map(source -> ((MethodSource) source).getMethodName())
        .toList();
  }
}
