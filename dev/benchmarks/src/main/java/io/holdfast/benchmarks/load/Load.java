// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.load;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.benchmarks.harness.Measurement;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The work of a {@code Subject} while it is measured. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
@JsonSubTypes({
  @JsonSubTypes.Type(value = Load.Append.class, name = "append"),
  @JsonSubTypes.Type(value = Load.AppendToTwo.class, name = "append-to-two"),
  @JsonSubTypes.Type(value = Load.AppendToLimited.class, name = "append-to-limited"),
  @JsonSubTypes.Type(value = Load.CreateAndDelete.class, name = "create-and-delete"),
  @JsonSubTypes.Type(value = Load.Recover.class, name = "recover"),
  @JsonSubTypes.Type(value = Load.Read.class, name = "read"),
  @JsonSubTypes.Type(value = Load.Activate.class, name = "activate"),
  @JsonSubTypes.Type(value = Load.Decide.class, name = "decide"),
  @JsonSubTypes.Type(value = Load.DecideShared.class, name = "decide-shared"),
  @JsonSubTypes.Type(value = Load.Handle.class, name = "handle"),
  @JsonSubTypes.Type(value = Load.Occupy.class, name = "occupy")
})
public sealed interface Load {
  /** Whether the load stores events, so that Cassandra has work to do afterwards. */
  default boolean writes() {
    return this instanceof Append
        || this instanceof AppendToTwo
        || this instanceof AppendToLimited
        || this instanceof CreateAndDelete
        || this instanceof Handle;
  }

  /**
   * Appends events, with a constant number of appends in flight. Each append begins when another
   * one is answered.
   *
   * @param choice how the stream of each append is chosen
   * @param streams the number of streams; ignored with {@link Choice#NEW}
   * @param inFlight the number of appends in flight, for all streams together
   * @param events the number of events in each append, stored all or none
   */
  record Append(Choice choice, int streams, int inFlight, int events) implements Load {
    public Append {
      requirePositive("streams", streams);
      requirePositive("inFlight", inFlight);
      requirePositive("events", events);
    }
  }

  /**
   * Appends one event to each of two streams, with a constant number of such pairs in flight. Each
   * pair begins when another one is answered.
   *
   * @param choice how both streams are chosen. With {@link Choice#SAME}, pairs in flight have no
   *     stream in common if there are enough streams
   * @param streams the number of streams
   * @param inFlight the number of pairs in flight
   */
  record AppendToTwo(Choice choice, int streams, int inFlight) implements Load {
    public AppendToTwo {
      if (streams < 2) {
        throw new IllegalArgumentException(
            "streams is %s; two different ones are needed".formatted(streams));
      }
      requirePositive("inFlight", inFlight);
    }
  }

  /**
   * Appends one event at a time to streams that keep only their last events, so that events are
   * deleted all the time.
   *
   * @param stored the streams; those of an event store keep the number of events that they have now
   * @param inFlight the number of appends in flight, for all streams together
   */
  record AppendToLimited(StoredStreams stored, int inFlight) implements Load {
    public AppendToLimited {
      requirePositive("inFlight", inFlight);
    }
  }

  /**
   * Creates streams of one event, and deletes each of them.
   *
   * @param inFlight the number of streams in progress
   */
  record CreateAndDelete(int inFlight) implements Load {
    public CreateAndDelete {
      requirePositive("inFlight", inFlight);
    }
  }

  /** Chooses the stream of the next append. */
  enum Choice {
    /**
     * The stream of the append that was answered. Each stream then always has the same number of
     * appends in flight.
     */
    SAME,
    /** A random stream by Zipf's law. The first stream is chosen most often. */
    ZIPF,
    /** A new stream, which gets no other append. */
    NEW,
    /** Like {@link #NEW}, and the append expects version 0. For subjects that check versions. */
    EXPECTED_NEW
  }

  /** Starts stopped persistent actors, and waits until they have replayed all their events. */
  record Recover(StoredStreams stored, int inFlight) implements Load {
    public Recover {
      requirePositive("inFlight", inFlight);
    }
  }

  /** Reads streams from the first event to the last. */
  record Read(StoredStreams stored, int inFlight) implements Load {
    public Read {
      requirePositive("inFlight", inFlight);
    }
  }

  /** Asks for the version of a stream that is not in memory, one at a time. */
  record Activate(StoredStreams stored) implements Load {}

  /**
   * Handles commands, one at a time, that change nothing. Nothing of the stream is in memory, as
   * after a restart, so each command begins with the latest snapshot of the state.
   */
  record Decide(StoredStreams stored) implements Load {}

  /**
   * Handles commands, one at a time, each of which appends an event. The state of the stream is in
   * memory.
   *
   * @param place where the streams live
   */
  record Handle(StoredStreams stored, Place place) implements Load {}

  /**
   * Handles commands, one at a time, each of which depends on some 29 events of a shared stream.
   *
   * @param events the number of events in the stream
   */
  record DecideShared(int events) implements Load {}

  /** The nodes on which streams live, as seen from the node that sends the load. */
  enum Place {
    ANY,
    SAME_NODE,
    OTHER_NODES
  }

  /** Creates streams with one event each, and measures the memory that they occupy. */
  record Occupy(int streams) implements Load {
    public Occupy {
      requirePositive("streams", streams);
    }
  }

  /**
   * Streams that are stored before the measurement.
   *
   * @param streams the number of streams
   * @param events the number of events in each stream
   */
  record StoredStreams(int streams, int events) {
    /** The number of events in one write. */
    private static final int CHUNK = 100;

    public StoredStreams {
      requirePositive("streams", streams);
      requirePositive("events", events);
    }

    /** The id of a stream, whose number begins at 0. */
    public String id(int stream) {
      return "stored-" + events + "-" + stream;
    }

    /** The numbers of all streams. */
    public List<Integer> numbers() {
      return IntStream.range(0, streams).boxed().toList();
    }

    /** Fails if events of a stream are missing. Commands may have added more. */
    public void requireAll(int stream, long found) {
      if (found < events) {
        throw new IllegalStateException(
            "%s has %s events, and %s were read".formatted(id(stream), events, found));
      }
    }

    /** The number of writes that store one stream. */
    public int chunks() {
      return (events + CHUNK - 1) / CHUNK;
    }

    /** The number of events in a write. */
    public int chunkEvents(int chunk) {
      return Math.min(CHUNK, events - chunk * CHUNK);
    }

    /** Stores the streams one after the other. The writer takes an id and a number of events. */
    public void store(BiFunction<String, Integer, CompletionStage<?>> writer) throws Exception {
      int chunks = chunks();
      ClosedLoop.send(
          streams * chunks, write -> writer.apply(id(write / chunks), chunkEvents(write % chunks)));
    }

    /** Measures a closed loop whose requests go to the numbered streams in turn. */
    public Measurement inTurn(
        int inFlight, Measurement.Recorder recorder, IntFunction<CompletionStage<?>> request)
        throws Exception {
      int[] next = new int[inFlight];
      return ClosedLoop.measure(
          inFlight, recorder, place -> request.apply((place + inFlight * next[place]++) % streams));
    }
  }

  private static void requirePositive(String what, int value) {
    if (value < 1) {
      throw new IllegalArgumentException("%s is %s; it must be at least 1".formatted(what, value));
    }
  }
}
