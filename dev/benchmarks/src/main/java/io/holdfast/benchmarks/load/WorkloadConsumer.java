// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import org.jspecify.annotations.Nullable;

/**
 * Checks that each event of a workload is delivered once, in the order of its stream. Several
 * threads may deliver, if each stream has one thread at a time.
 */
public final class WorkloadConsumer {
  /**
   * A delivered event.
   *
   * @param stream an id that ends with the writer's prefix and the number of the stream
   */
  public record Delivered(String stream, long version, String type) {}

  private final Workload workload;
  private final String prefix;
  private final int[] versions;
  private final Progress progress;

  /**
   * Creates a consumer.
   *
   * @param prefix as the {@link WorkloadWriter} had it
   */
  public WorkloadConsumer(Workload workload, String prefix) {
    this.workload = workload;
    this.prefix = prefix;
    versions = new int[workload.streams()];
    progress = new Progress(workload.events());
  }

  /** Throws if the event is not the next one of its stream. */
  public void accept(Delivered event) {
    String id = event.stream();
    int at = id.lastIndexOf(prefix);
    int stream = at < 0 ? -1 : Integer.parseInt(id, at + prefix.length(), id.length(), 10);
    if (stream < 0 || stream >= versions.length || event.version() > workload.length(stream)) {
      throw new IllegalStateException("%s was not written in this case".formatted(event));
    }
    int version = ++versions[stream];
    if (event.version() != version) {
      throw new IllegalStateException("%s came instead of version %s".formatted(event, version));
    }
    if (!event.type().equals(workload.event(stream, version).type())) {
      throw new IllegalStateException("%s was written with another type".formatted(event));
    }
    progress.advance();
  }

  /** Notes the end of a source, which is a failure unless all events were delivered. */
  public void ended(@Nullable Throwable failure) {
    progress.fail(failure != null ? failure : new IllegalStateException("the source has ended"));
  }

  /** Returns when all events are delivered. */
  public void await() throws InterruptedException {
    progress.await("delivered");
  }
}
