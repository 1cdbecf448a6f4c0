// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.util.List;
import java.util.Properties;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;

/**
 * Keeps one slice of the tests that match a tag expression, and all other tests. Surefire cannot
 * select "these tags or these classes" in one run. Public because JUnit creates it by name.
 *
 * <p>{@code .ci/run} sets the system properties.
 */
public final class Slice implements PostDiscoveryFilter {
  /** A search shares no setup with the others of its class, and one class takes many minutes. */
  private static final TestTag SLICED_BY_METHOD = TestTag.create("searches");

  private final Properties options;

  public Slice() {
    this(System.getProperties());
  }

  Slice(Properties options) {
    this.options = options;
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    String tags = options.getProperty("test.slice.tags");
    return FilterResult.includedIf(
        tags == null || TagFilter.includeTags(tags).apply(test).excluded() || contains(test));
  }

  private boolean contains(TestDescriptor test) {
    UniqueId id = test.getUniqueId();
    if (test.getTags().contains(SLICED_BY_METHOD)) {
      return Math.floorMod(id.toString().hashCode(), number("count")) + 1 == number("number");
    }
    // The segment after the engine names the outermost class, also for an inherited test.
    return List.of(options.getProperty("test.slice.classes").split(",", -1))
        .contains(id.getSegments().get(1).getValue());
  }

  private int number(String name) {
    return Integer.parseInt(options.getProperty("test.slice." + name));
  }
}
