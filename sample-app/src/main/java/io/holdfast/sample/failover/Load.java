// SPDX-License-Identifier: Apache-2.0
package io.holdfast.sample.failover;

import io.holdfast.sample.failover.ApiClient.Answer;
import io.holdfast.sample.failover.ApiClient.Event;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Clients that append at exact versions: one for each stream, and a rival on every fourth. Each
 * append is retried until its outcome is certain. In the end, a stream must therefore consist of
 * exactly its acknowledged events.
 */
final class Load implements AutoCloseable {
  private static final int STREAMS_PER_RIVAL = 4;
  private static final int BETWEEN_EVENTS_MILLIS = 40;
  private static final int BACKOFF_MILLIS = 200;

  private final ApiClient api;
  private final List<URI> nodes;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Queue<Event>> acknowledged = new ConcurrentHashMap<>();
  private final Map<Integer, Long> statuses = new ConcurrentHashMap<>();
  private final Queue<String> unexpected = new ConcurrentLinkedQueue<>();
  private volatile Waits waits = new Waits(System.nanoTime(), new ConcurrentHashMap<>());
  private volatile boolean isStopped;
  private int clients;

  private record Waits(long sinceNanos, Map<String, Long> millis) {}

  /** Starts the clients. */
  Load(ApiClient api, List<URI> nodes, String prefix, int streams) {
    this.api = api;
    this.nodes = nodes;
    for (int i = 0; i < streams; i++) {
      String streamId = prefix + "-" + (i + 1);
      Queue<Event> events = new ConcurrentLinkedQueue<>();
      acknowledged.put(streamId, events);
      for (int left = i % STREAMS_PER_RIVAL == 0 ? 2 : 1; left > 0; left--) {
        int client = clients++;
        threads.execute(() -> runClient(client, streamId, events));
      }
    }
    threads.shutdown();
  }

  private void runClient(int client, String streamId, Queue<Event> events) {
    int node = client;
    long version = 0;
    long number = 1;
    boolean isRetry = false;
    try {
      while (isRetry || !isStopped) {
        Waits current = waits;
        String eventId = client + "-" + number;
        Answer answer = api.append(nodes.get(node % nodes.size()), streamId, eventId, version);
        int status = answer.status();
        statuses.merge(status, 1L, Long::sum);
        isRetry = status == 429 || status == 503 || status == 504;
        if (isRetry) {
          node++;
          Thread.sleep(BACKOFF_MILLIS);
          continue;
        } else if (status == 409 || status == 412) {
          version = answer.body().path("actualVersion").asLong();
        } else if (answer.body().at("/events/0/version").asLong() == version + 1) {
          events.add(new Event(++version, eventId));
        } else {
          unexpected.add("stream %s, event %s: %s".formatted(streamId, eventId, answer));
          return;
        }
        if (status == 201) {
          long millis = (System.nanoTime() - current.sinceNanos()) / 1_000_000;
          current.millis().putIfAbsent(streamId, millis);
        }
        number++;
        Thread.sleep(BETWEEN_EVENTS_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A map that gets, for each stream, the milliseconds from now until it stores a new request. */
  Map<String, Long> measureWaits() {
    Waits next = new Waits(System.nanoTime(), new ConcurrentHashMap<>());
    waits = next;
    return next.millis();
  }

  int clients() {
    return clients;
  }

  long acknowledged() {
    return count(200) + count(201);
  }

  String counts() {
    long unavailable = count(429) + count(503);
    return String.format(
        Locale.ROOT,
        "%,d acknowledged, %,d conflicts, %,d unknown, %,d unavailable, %,d retried (%,d were stored already)",
        acknowledged(),
        count(409) + count(412),
        count(504),
        unavailable,
        count(504) + unavailable,
        count(200));
  }

  private long count(int status) {
    return statuses.getOrDefault(status, 0L);
  }

  /** Reads every stream from each of these nodes, and lists all that is wrong. */
  List<String> findings(List<URI> readers) throws IOException, InterruptedException {
    List<String> findings = new ArrayList<>(unexpected);
    for (var stream : acknowledged.entrySet()) {
      for (URI node : readers) {
        difference(stream.getValue(), api.read(node, stream.getKey()))
            .map(text -> "stream %s at %s: %s".formatted(stream.getKey(), node, text))
            .ifPresent(findings::add);
      }
    }
    return findings;
  }

  /** The first difference or gap; empty if there is none. */
  static Optional<String> difference(Collection<Event> acknowledged, List<Event> stored) {
    List<Event> told =
        acknowledged.stream().sorted(Comparator.comparingLong(Event::version)).toList();
    for (int i = 0; i < Math.max(told.size(), stored.size()); i++) {
      Event wanted = i < told.size() ? told.get(i) : null;
      Event found = i < stored.size() ? stored.get(i) : null;
      if (found == null || !found.equals(wanted) || found.version() != i + 1) {
        return Optional.of("place %s has %s; acknowledged was %s".formatted(i + 1, found, wanted));
      }
    }
    return Optional.empty();
  }

  /** Lets each client end after its current event. */
  void stop() {
    isStopped = true;
  }

  boolean hasEnded() {
    return threads.isTerminated();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
