// SPDX-License-Identifier: Apache-2.0
package io.holdfast.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The tests of a release that must fail against this build. Each has a line {@code Class#method:
 * text}, and each of its failures must contain that text. No entry keeps a test from running, so an
 * entry is wrong as soon as its test passes, fails in another way, or does not exist.
 *
 * <p>With the text {@code waits in vain in Class.method}, a test is interrupted long before {@link
 * Patience#LIMIT}. It must then be waiting in that method.
 */
final class Differences {
  private static final String IN_VAIN = "waits in vain in ";

  private final Map<String, String> texts = new TreeMap<>();

  Differences(List<String> lines) {
    for (String line : lines) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] parts = line.split(": ", 2);
        if (parts.length < 2 || parts[1].isBlank() || texts.put(parts[0], parts[1]) != null) {
          throw new IllegalArgumentException(
              "'%s': list each test once, as 'Class#method: a part of its failure'"
                  .formatted(line));
        }
      }
    }
  }

  /** A release without differences needs no file. */
  static Differences read(Path file) throws IOException {
    return new Differences(Files.exists(file) ? Files.readAllLines(file) : List.of());
  }

  boolean has(String test) {
    return texts.containsKey(test);
  }

  boolean waitsInVain(String test) {
    return texts.getOrDefault(test, "").startsWith(IN_VAIN);
  }

  /**
   * Returns each failure that is not listed, and each entry without its failure.
   *
   * @param failures of each test that ran. A test with parameters may have several
   * @param isAskedFor whether a test was meant to run
   */
  List<String> surprises(Map<String, List<String>> failures, Predicate<String> isAskedFor) {
    List<String> surprises = new ArrayList<>();
    failures.forEach((test, ofTest) -> {
      String text = texts.get(test);
      if (text != null && ofTest.isEmpty()) {
        surprises.add(test + ": is listed, but passes; remove its entry");
      }
      ofTest.stream()
          .filter(failure -> text == null || !failure.contains(text.replace(IN_VAIN, "")))
          .forEach(failure -> surprises.add(test + ": " + failure));
    });
    texts.keySet().stream()
        .filter(test -> isAskedFor.test(test) && !failures.containsKey(test))
        .forEach(test -> surprises.add(test + ": is listed, but no such test ran"));
    return surprises.stream().sorted().toList();
  }
}
