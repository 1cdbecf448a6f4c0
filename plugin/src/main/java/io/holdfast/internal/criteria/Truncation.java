// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.criteria;

/**
 * Tells a truncated stream, whose state lacks events, from a deleted one, which begins anew. The
 * fence only stores it, in the same write as the deletion.
 *
 * <p>Earlier builds leave it as it is. So it names the deletion and the limits that it is about,
 * and ceases to apply when such a build deletes more, or sets other limits.
 *
 * @param to the last truncated version; 0 for none
 * @param limitsRevision the revision of the stream's metadata whose limits truncate it; 0 for none
 */
public record Truncation(long to, long limitsRevision) {
  public static final Truncation NONE = new Truncation(0, 0);

  /** Whether the events up to a stream's {@code deletedTo} were truncated. */
  public boolean covers(long deletedTo) {
    return deletedTo > 0 && deletedTo <= to;
  }

  public Truncation withTo(long version) {
    return new Truncation(version, limitsRevision);
  }
}
