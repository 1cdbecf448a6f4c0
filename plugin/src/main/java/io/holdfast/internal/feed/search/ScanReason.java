// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed.search;

/** Why a search reads all streams. */
enum ScanReason {
  CHOSEN("that was asked for, or the store's clock is ahead of the system's"),
  NO_FEED("the feed is off"),
  BEFORE_FEED("the search begins before the keyspace was created, or its feed was turned on"),
  EXPIRED("feed.retention has deleted writer logs of that time"),
  LOST("rows of a writer log are deleted or lost");

  final String text;

  ScanReason(String text) {
    this.text = text;
  }

  /** Ends a search in the logs, because these may lack events. */
  static final class Found extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    final ScanReason reason;

    Found(ScanReason reason) {
      super(
          "the search could miss events, because %s; begin again with inAllStreams() or --all-streams"
              .formatted(reason.text));
      this.reason = reason;
    }
  }
}
