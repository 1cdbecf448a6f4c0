// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.errors;

import java.util.Arrays;
import java.util.stream.IntStream;

/** Compares names, to find typos. */
public final class Spelling {
  private Spelling() {}

  /** Whether at most one character is wrong, missing, extra, or swapped with another. */
  public static boolean differByOneTypo(String one, String other) {
    boolean isAnagram =
        Arrays.equals(one.chars().sorted().toArray(), other.chars().sorted().toArray());
    return distance(one, other) <= (isAnagram ? 2 : 1);
  }

  /** The Levenshtein distance: how many characters must be replaced, inserted or removed. */
  public static int distance(String one, String other) {
    int[] row = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 1; i <= one.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= other.length(); j++) {
        int changed = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[other.length()];
  }
}
