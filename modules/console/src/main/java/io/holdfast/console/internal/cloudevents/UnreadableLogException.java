// SPDX-License-Identifier: Apache-2.0
package io.holdfast.console.internal.cloudevents;

import java.io.IOException;

/**
 * A log is refused as a whole. The message is a sentence without its subject, such as "is empty",
 * so that callers can name the log.
 */
public class UnreadableLogException extends IOException {
  private static final long serialVersionUID = 1L;

  UnreadableLogException(String predicate) {
    super(predicate);
  }

  /** The log has more bytes than its caller allows, or more events than can be checked. */
  public static final class TooLong extends UnreadableLogException {
    private static final long serialVersionUID = 1L;

    TooLong(String limit) {
      super("has more than %s; split it into parts with whole streams".formatted(limit));
    }
  }

  /** The log has nothing but white space. */
  public static final class Empty extends UnreadableLogException {
    private static final long serialVersionUID = 1L;

    Empty() {
      super("has no events: it is empty");
    }
  }
}
