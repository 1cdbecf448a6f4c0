// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.combined;

import io.holdfast.feed.ParkedEvent;
import io.holdfast.it.combined.History.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The effects and the parked events that follow from the history. */
final class ExpectedModel {
  /**
   * A parked event.
   *
   * @param part {@link #WHOLE} if all parts are parked together
   */
  record Parked(String stream, long version, int part) {
    static final int WHOLE = -1;
    static final Comparator<Parked> ORDER =
        Comparator.comparing(Parked::stream)
            .thenComparingLong(Parked::version)
            .thenComparingInt(Parked::part);

    static Parked of(ParkedEvent event) {
      return new Parked(event.streamId(), event.version(), event.part().orElse(WHOLE));
    }

    boolean isOf(Entry entry) {
      return stream.equals(entry.stream()) && version == entry.version();
    }

    boolean covers(Part other) {
      return stream.equals(other.stream())
          && version == other.version()
          && (part == WHOLE || part == other.part());
    }
  }

  final List<Part> effects = new ArrayList<>();
  final SortedSet<Parked> parked = new TreeSet<>(Parked.ORDER);

  private final Program program;
  private final History history;

  /** The number of entries that the subscription has passed. */
  private int position;

  ExpectedModel(Program program, History history) {
    this.program = program;
    this.history = history;
  }

  List<Entry> ahead() {
    return history.from(position);
  }

  void catchUp(boolean isHealed) {
    for (Entry entry : ahead()) {
      List<Part> parts = history.read(entry, program.selection());
      if (program.handler() == Program.Handler.SINGLE_EVENTS && parts.size() > 1) {
        parts.forEach(part -> deliver(entry, List.of(part), part.part(), isHealed));
      } else if (!parts.isEmpty()) {
        int first = parts.get(0).part();
        deliver(entry, parts, parts.size() == 1 && first > 0 ? first : Parked.WHOLE, isHealed);
      }
    }
    position = history.size();
  }

  private void deliver(Entry entry, List<Part> parts, int parkedAs, boolean isHealed) {
    parked.removeIf(one -> parts.stream().anyMatch(one::covers));
    if (isHealed || !isBad(entry, parts)) {
      effects.addAll(parts);
    } else {
      parked.add(new Parked(entry.stream(), entry.version(), parkedAs));
    }
  }

  static boolean isBad(Entry entry, List<Part> parts) {
    return parts.stream().anyMatch(part -> entry.event().badParts().contains(part.part()));
  }

  /** Returns the number of events that are handled. */
  int replay(boolean isHealed) {
    int handled = 0;
    for (Parked one : List.copyOf(parked)) {
      Entry entry = history.from(0).stream().filter(one::isOf).findFirst().orElseThrow();
      List<Part> parts =
          history.read(entry, program.selection()).stream().filter(one::covers).toList();
      if (parts.isEmpty()) {
        parked.remove(one);
      } else if (!ahead().contains(entry) && (isHealed || !isBad(entry, parts))) {
        parked.remove(one);
        effects.addAll(parts);
        handled++;
      }
    }
    return handled;
  }

  void beginAnew() {
    effects.clear();
    position = 0;
  }
}
