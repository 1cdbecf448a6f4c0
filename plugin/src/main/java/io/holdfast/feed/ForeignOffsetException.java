// SPDX-License-Identifier: Apache-2.0
package io.holdfast.feed;

/**
 * The offset belongs to another store's feed: to another keyspace, to a keyspace that was dropped
 * and created again, or to an in-memory store. Or it is beyond the end of this feed, because the
 * keyspace was restored from an older backup. It does not tell which events of this feed a reader
 * has received.
 */
public final class ForeignOffsetException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final transient FeedOffset offset;

  /**
   * @param why the reason; follows the offset in the message
   */
  public ForeignOffsetException(FeedOffset offset, String why) {
    super(
        "offset %s %s; offsets of one store mean nothing in another: begin with FeedOffset.beginning() or since(time), or read the store that it belongs to. For a SQL read model, call rebuild"
            .formatted(offset, why));
    this.offset = offset;
  }

  /** The offset that was refused. */
  public FeedOffset offset() {
    return offset;
  }
}
