// SPDX-License-Identifier: Apache-2.0
package io.holdfast.feed;

/**
 * The feed may no longer have all events after an offset that match the filter: rows of the writer
 * log that a reader would need have been deleted because they were older than {@code
 * feed.retention}. The events themselves are still in their streams, unless they were deleted
 * there. Begin with {@link FeedOffset#streamsFirst}, which reads them from there.
 */
public final class ExpiredOffsetException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /**
   * @param missing what is deleted, as the beginning of the message
   */
  public ExpiredOffsetException(String missing) {
    super(
        missing
            + ", since it was older than feed.retention. Begin with FeedOffset.streamsFirst(), which"
            + " reads all events from their streams, or with a later offset. For a Pekko"
            + " projection, pass that offset to SourceProviders.beginningAt, empty its read model,"
            + " and call ProjectionManagement.clearOffset. If readers need more"
            + " time than that, raise feed.retention");
  }
}
