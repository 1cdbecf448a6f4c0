// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.reserved;

/** The reserved values of {@code subject_keys.subject}. Applications cannot use these ids. */
public final class ReservedSubjects {
  /**
   * A subject without payloads. A node makes no key before it has decrypted the key of this one.
   * Otherwise, a node with a wrong master key would store keys that no other node could use.
   */
  public static final String MASTER_KEY_CHECK = "holdfast:master-key";

  /**
   * Begins each row of the log of erasures. The random part keeps it clear of the subjects that
   * were stored before it was reserved.
   */
  public static final String ERASURE_PREFIX = "holdfast:erasure:1980842d41385a41:";

  /** The row with the number up to which readers follow the log. */
  public static final String LAST_ERASURE = ERASURE_PREFIX + "last";

  private ReservedSubjects() {}

  /** The row with the subject of an erasure. */
  public static String erasure(long number) {
    return ERASURE_PREFIX + number;
  }

  /** The row with the number of a subject's erasure. */
  public static String erasureOf(String subject) {
    return ERASURE_PREFIX + "of:" + subject;
  }

  public static boolean isInErasureLog(String subject) {
    return subject.startsWith(ERASURE_PREFIX);
  }
}
