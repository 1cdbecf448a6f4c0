// SPDX-License-Identifier: Apache-2.0
package io.holdfast.testkit;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadStreamOptions;
import io.holdfast.eventstore.ReadStreamResult;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.internal.eventstore.reading.StreamPages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Assertions on a stream of an event store. The whole stream is read once, including every append
 * that was acknowledged before. All assertions check the events that were read.
 *
 * <pre>{@code
 * StreamAssert.assertStream(store, "Order|17")
 *     .hasVersion(2)
 *     .hasEventTypes("OrderPlaced", "OrderShipped");
 * }</pre>
 *
 * <p>An assertion that fails throws an {@link AssertionError} whose message shows the stream's last
 * events. Immutable and thread-safe.
 */
public final class StreamAssert {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);
  private static final int SHOWN_EVENTS = 50;

  private final String streamId;
  private final long version;
  private final List<StreamDomainEvent<?>> events;

  private StreamAssert(String streamId, long version, List<StreamDomainEvent<?>> events) {
    this.streamId = streamId;
    this.version = version;
    this.events = List.copyOf(events);
  }

  /**
   * Reads a stream with a timeout of three minutes; see {@link #assertStream(EventStore, String,
   * Duration)}.
   */
  public static StreamAssert assertStream(EventStore store, String streamId) {
    return assertStream(store, streamId, DEFAULT_TIMEOUT);
  }

  /**
   * Reads a stream. Blocks, so do not call it on threads of an actor system.
   *
   * @param timeout how long to wait for each page of the stream
   * @throws AssertionError if the stream could not be read or the read timed out; includes the
   *     cause
   */
  public static StreamAssert assertStream(EventStore store, String streamId, Duration timeout) {
    requireNonNull(streamId, "streamId");
    List<StreamDomainEvent<?>> events = new ArrayList<>();
    long version = 0;
    OptionalLong next = OptionalLong.of(1);
    while (next.isPresent()) {
      ReadStreamOptions unread = ReadStreamOptions.all().fromVersion(next.getAsLong());
      ReadStreamResult read =
          await(store.readStream(streamId, unread, StreamPages.PAGE_BYTES), streamId, timeout);
      events.addAll(read.events());
      version = read.currentVersion();
      next = read.continueFrom();
    }
    return new StreamAssert(streamId, version, events);
  }

  private static <T> T await(CompletionStage<T> stage, String streamId, Duration timeout) {
    String problem = "stream '%s' could not be read".formatted(streamId);
    try {
      return stage
          .toCompletableFuture()
          .get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(problem, e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError(problem + " within " + timeout, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(problem + " before the thread was interrupted", e);
    }
  }

  /** Asserts that the stream has no event. */
  public StreamAssert doesNotExist() {
    return check(events.isEmpty(), "does not exist");
  }

  /** Asserts that the stream has an event. */
  public StreamAssert exists() {
    return check(!events.isEmpty(), "exists");
  }

  /**
   * Asserts the stream's version, which also counts deleted events; 0 if the stream never had an
   * event.
   */
  public StreamAssert hasVersion(long expected) {
    return check(version == expected, "has version " + expected);
  }

  /** Asserts that the stream's events have exactly these logical types, in order. */
  public StreamAssert hasEventTypes(String... types) {
    List<String> actual = events.stream().<String>map(StreamDomainEvent::type).toList();
    return check(actual.equals(List.of(types)), "has the event types " + List.of(types));
  }

  /**
   * Asserts that the stream's events have exactly these payloads, in order, compared with {@code
   * equals}.
   */
  public StreamAssert hasPayloads(Object... payloads) {
    List<Object> actual = events.stream().<Object>map(StreamDomainEvent::payload).toList();
    return check(actual.equals(List.of(payloads)), "has the payloads " + List.of(payloads));
  }

  /** The events that were read, in version order, for your own assertions. */
  public List<StreamDomainEvent<?>> events() {
    return events;
  }

  private StreamAssert check(boolean holds, String expectation) {
    if (!holds) {
      throw new AssertionError(
          "expected that stream '%s' %s, but it %s".formatted(streamId, expectation, contents()));
    }
    return this;
  }

  private String contents() {
    if (events.isEmpty()) {
      return version == 0 ? "does not exist" : "has version " + version + " and no event";
    }
    int hidden = Math.max(0, events.size() - SHOWN_EVENTS);
    StringBuilder text = new StringBuilder("has version " + version + ":");
    if (hidden > 0) {
      text.append("\n  … ").append(hidden).append(" earlier events");
    }
    for (StreamDomainEvent<?> event : events.subList(hidden, events.size())) {
      text.append("\n  %s %s %s".formatted(event.version(), event.type(), event.payload()));
    }
    return text.toString();
  }
}
