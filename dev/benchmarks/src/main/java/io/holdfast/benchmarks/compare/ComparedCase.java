// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.compare;

import static io.holdfast.benchmarks.compare.Variant.HOLDFAST;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_API;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_API_3;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_API_STRICT;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_ENTITY;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_NEITHER;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_NO_FEED;
import static io.holdfast.benchmarks.compare.Variant.HOLDFAST_NO_FENCE;
import static io.holdfast.benchmarks.compare.Variant.PEER;
import static io.holdfast.benchmarks.compare.Variant.PEER_ENTITY;
import static io.holdfast.benchmarks.load.Load.Choice.EXPECTED_NEW;
import static io.holdfast.benchmarks.load.Load.Choice.NEW;
import static io.holdfast.benchmarks.load.Load.Choice.SAME;
import static io.holdfast.benchmarks.load.Load.Choice.ZIPF;
import static io.holdfast.benchmarks.load.Load.Place.ANY;
import static io.holdfast.benchmarks.load.Load.Place.OTHER_NODES;
import static io.holdfast.benchmarks.load.Load.Place.SAME_NODE;

import io.holdfast.benchmarks.load.Load;
import io.holdfast.benchmarks.load.Load.Activate;
import io.holdfast.benchmarks.load.Load.Append;
import io.holdfast.benchmarks.load.Load.AppendToTwo;
import io.holdfast.benchmarks.load.Load.Decide;
import io.holdfast.benchmarks.load.Load.DecideShared;
import io.holdfast.benchmarks.load.Load.Handle;
import io.holdfast.benchmarks.load.Load.Occupy;
import io.holdfast.benchmarks.load.Load.Read;
import io.holdfast.benchmarks.load.Load.Recover;
import io.holdfast.benchmarks.load.Load.StoredStreams;
import java.util.List;
import java.util.Optional;

/**
 * A case in which variants are compared.
 *
 * @param name the name on the command line
 * @param description in a few words
 * @param variants to compare; the ratios are those of the first variant to the others
 */
public record ComparedCase(String name, String description, Load load, List<Variant> variants) {
  private static final List<Variant> API = List.of(HOLDFAST_API, PEER);
  private static final List<Variant> API_AND_ENTITIES =
      List.of(HOLDFAST_API, HOLDFAST_ENTITY, PEER_ENTITY, PEER);
  private static final List<Variant> API_CLUSTER = List.of(HOLDFAST_API, HOLDFAST_API_3, PEER);
  private static final List<Variant> JOURNALS = List.of(HOLDFAST, PEER);
  private static final List<Variant> READERS = List.of(HOLDFAST_API, HOLDFAST, PEER);
  private static final List<Variant> DECIDERS = List.of(HOLDFAST_API, HOLDFAST_ENTITY, PEER_ENTITY);
  private static final List<Variant> GUARANTEES = List.of(HOLDFAST_API_STRICT, HOLDFAST_API);
  private static final List<Variant> STRICT = List.of(HOLDFAST_API_STRICT);
  private static final List<Variant> SWITCHES =
      List.of(HOLDFAST, HOLDFAST_NO_FENCE, HOLDFAST_NO_FEED, HOLDFAST_NEITHER);

  /** All cases. */
  static final List<ComparedCase> ALL =
      List.of(
          of("writers-1", "1 writer waits", new Append(SAME, 1, 1, 1), JOURNALS),
          of("writers-1000", "1,000 writers wait", new Append(SAME, 1_000, 1_000, 1), JOURNALS),
          of("hot-stream", "1 writer, 200 in flight", new Append(SAME, 1, 200, 1), JOURNALS),
          of("batch-10", "100 writers, batches of 10", new Append(SAME, 100, 100, 10), JOURNALS),
          of("cold", "new writers, 1 event each", new Append(NEW, 1, 100, 1), JOURNALS),
          of("api-1", "1 stream waits", new Append(SAME, 1, 1, 1), API_AND_ENTITIES),
          of(
              "api-1000",
              "1,000 streams wait",
              new Append(SAME, 1_000, 1_000, 1),
              List.of(HOLDFAST_API, HOLDFAST_API_3, HOLDFAST_ENTITY, PEER_ENTITY, PEER)),
          of("api-hot-stream", "1 stream, 200 in flight", new Append(SAME, 1, 200, 1), API),
          of(
              "api-batch-10",
              "1,000 streams, batches of 10",
              new Append(SAME, 1_000, 1_000, 10),
              API_CLUSTER),
          of("api-cold", "new streams, 1 event each", new Append(NEW, 1, 100, 1), API_AND_ENTITIES),
          of("api-cold-1", "1 new stream at a time", new Append(NEW, 1, 1, 1), API_AND_ENTITIES),
          of(
              "api-new",
              "new streams, expected at version 0",
              new Append(EXPECTED_NEW, 1, 100, 1),
              DECIDERS),
          of(
              "api-new-1",
              "1 new stream at a time, expected at version 0",
              new Append(EXPECTED_NEW, 1, 1, 1),
              DECIDERS),
          of("conditions", "1 stream, 200 in flight", new Append(SAME, 1, 200, 1), GUARANTEES),
          of("shared-1000", "29 of 1,000 events", new DecideShared(1_000), STRICT),
          of("shared-10000", "29 of 10,000 events", new DecideShared(10_000), STRICT),
          of("shared-100000", "29 of 100,000 events", new DecideShared(100_000), STRICT),
          of("two-streams-1", "1 client, 2 streams", new AppendToTwo(SAME, 2, 1), GUARANTEES),
          of(
              "two-streams-100",
              "100 clients, 2 streams each",
              new AppendToTwo(SAME, 200, 100),
              GUARANTEES),
          of(
              "two-streams-hot",
              "100 clients, 2 of 100 streams by Zipf's law",
              new AppendToTwo(ZIPF, 100, 100),
              GUARANTEES),
          of(
              "recover-long",
              "1 actor of 100,000 events",
              new Recover(new StoredStreams(1, 100_000), 1),
              JOURNALS),
          of(
              "recover-short",
              "actors of 100 events, 50 at a time",
              new Recover(new StoredStreams(1_000, 100), 50),
              JOURNALS),
          of(
              "read-long",
              "1 stream of 100,000 events",
              new Read(new StoredStreams(1, 100_000), 1),
              READERS),
          of(
              "read-short",
              "streams of 10 events, 100 at a time",
              new Read(new StoredStreams(1_000, 10), 100),
              List.of(HOLDFAST_API, HOLDFAST_API_3, HOLDFAST, PEER)),
          of(
              "activate-1",
              "streams of 1 event",
              new Activate(new StoredStreams(100, 1)),
              List.of(HOLDFAST_API)),
          of(
              "activate-1000000",
              "a stream of 1,000,000 events",
              new Activate(new StoredStreams(1, 1_000_000)),
              List.of(HOLDFAST_API)),
          of(
              "decide-100",
              "first command after 100 events",
              new Decide(new StoredStreams(100, 100)),
              DECIDERS),
          of(
              "decide-1000000",
              "first command after 1,000,000 events",
              new Decide(new StoredStreams(1, 1_000_000)),
              DECIDERS),
          of(
              "handle-100",
              "a command after 100 events",
              new Handle(new StoredStreams(100, 100), ANY),
              DECIDERS),
          of(
              "handle-1000000",
              "a command after 1,000,000 events",
              new Handle(new StoredStreams(1, 1_000_000), ANY),
              DECIDERS),
          of(
              "handle-same-node",
              "a command to a stream on the same node",
              new Handle(new StoredStreams(100, 100), SAME_NODE),
              List.of(HOLDFAST_API_3)),
          of(
              "handle-other-nodes",
              "a command to a stream on another node",
              new Handle(new StoredStreams(100, 100), OTHER_NODES),
              List.of(HOLDFAST_API_3)),
          of("fence-feed-1", "1 writer waits", new Append(SAME, 1, 1, 1), SWITCHES),
          of("fence-feed-100", "100 writers wait", new Append(SAME, 100, 100, 1), SWITCHES),
          of("fence-feed-1000", "1,000 writers wait", new Append(SAME, 1_000, 1_000, 1), SWITCHES),
          of(
              "memory",
              "10,000 streams of 1 event",
              new Occupy(10_000),
              List.of(HOLDFAST_API, HOLDFAST, PEER)));

  private static ComparedCase of(
      String name, String description, Load load, List<Variant> variants) {
    return new ComparedCase(
        name, description, load, variants.stream().flatMap(Variant::withBaseline).toList());
  }

  static List<String> names() {
    return ALL.stream().map(ComparedCase::name).toList();
  }

  /** The cases that are measured if none are named. The preparation of the others takes minutes. */
  static List<String> defaultNames() {
    return names().stream().filter(name -> !name.endsWith("-1000000")).toList();
  }

  /**
   * The case with this name.
   *
   * @throws IllegalArgumentException if there is none
   */
  static ComparedCase named(String name) {
    return find(name)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no case '%s'; there are %s".formatted(name, names())));
  }

  /** The case with this name, if there is one. */
  public static Optional<ComparedCase> find(String name) {
    return ALL.stream().filter(candidate -> candidate.name().equals(name)).findFirst();
  }
}
