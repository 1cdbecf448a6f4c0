// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.tracing;

import io.holdfast.eventstore.EventMetadata;
import io.holdfast.eventstore.NewEvent;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The W3C trace context in the metadata of events: the entries {@code traceparent} and {@code
 * tracestate}, and nothing else. In particular, baggage is not stored, because events are kept
 * permanently.
 */
final class TraceMetadata {
  static final String TRACE_PARENT = "traceparent";
  static final String TRACE_STATE = "tracestate";
  private static final List<String> ENTRIES = List.of(TRACE_PARENT, TRACE_STATE);

  private static final TextMapGetter<EventMetadata> READ =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // Abstract in older versions of the API.
        public Iterable<String> keys(EventMetadata metadata) {
          return ENTRIES;
        }

        @Override
        public @Nullable String get(@Nullable EventMetadata metadata, String key) {
          return metadata != null
                  && ENTRIES.contains(key)
                  && metadata.entries().get(key) instanceof String text
              ? text
              : null;
        }
      };

  private final TextMapPropagator propagator;

  /**
   * @param configured the application's propagator. If it does not write {@code traceparent}, the
   *     W3C's own propagator is used instead
   */
  TraceMetadata(TextMapPropagator configured) {
    this.propagator =
        configured.fields().contains(TRACE_PARENT)
            ? configured
            : W3CTraceContextPropagator.getInstance();
  }

  /** The metadata entries that carry a context; empty if there is no trace. */
  Map<String, String> entries(Context context) {
    Map<String, String> entries = new LinkedHashMap<>();
    propagator.inject(
        context,
        entries,
        (carrier, key, value) -> {
          if (carrier != null && ENTRIES.contains(key)) {
            carrier.put(key, value);
          }
        });
    return entries;
  }

  /**
   * Adds the entries to an event. If the caller has set one of them, the event stays unchanged,
   * because the entries belong together.
   */
  static <T> NewEvent<T> with(NewEvent<T> event, Map<String, String> entries) {
    EventMetadata metadata = event.metadata();
    if (ENTRIES.stream().anyMatch(metadata.entries()::containsKey)) {
      return event;
    }
    for (Map.Entry<String, String> entry : entries.entrySet()) {
      metadata = metadata.with(entry.getKey(), entry.getValue());
    }
    return event.withMetadata(metadata);
  }

  /** The context in an event's metadata; the root context if there is none, or if it is invalid. */
  static Context context(EventMetadata metadata) {
    return W3CTraceContextPropagator.getInstance().extract(Context.root(), metadata, READ);
  }
}
