// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A decider's state without a {@code StatePolicy}. The decider gets the objects that it has
 * returned, so {@code ==} holds, and {@code evolve} may change them in place. Changes that must not
 * last are undone from an {@link Imprint}, a record of all fields and elements. For the list [a]:
 *
 * <ol>
 *   <li>{@link #show} runs {@code decide}, and at once undoes any change to the list.
 *   <li>{@link #afterNew} runs {@code evolve} for the new event, which makes the list [a, b].
 *   <li>The append gets a conflict. {@link #takeBack} restores [a] for the next decision.
 * </ol>
 *
 * <p>A state may borrow {@link Constants}: objects that all streams share, such as a static list.
 * {@link Constants#guarding} runs one function at a time, and undoes its changes to them. A state
 * is copyable if its imprint is complete, and shareable among commands if it is immutable as well.
 */
final class UndeclaredState<S> implements HeldState<S> {
  private final S state;
  private final Constants constants;
  private volatile @Nullable Contents contents; // Recorded on demand; changes are undone to this.

  /** Not null once {@link #afterNew} may have changed the state. Run only for a copyable one. */
  private @Nullable Runnable undo;

  /** The state without its constants, and the constants in it that can be changed. */
  private record Contents(Imprint own, List<Object> borrowed) {}

  UndeclaredState(S state, Constants constants) {
    this.state = state;
    this.constants = constants;
  }

  @Override
  public S state() {
    return state;
  }

  private Contents contents() {
    Contents known = contents;
    if (known == null) {
      known = inspect(state);
      contents = known;
    }
    return known;
  }

  private Contents inspect(S value) {
    Imprint own = new Imprint(constants.parts, Collections.singleton(value), constants::has);
    own.reportUnknown(); // Warns of a class that reflection cannot restore.
    return new Contents(own, constants.mutable(own.skipped())); // It has skipped the constants.
  }

  @Override
  public <R> R show(Function<S, R> function) {
    if (contents != null && !isShareable()) {
      contents = null; // Record anew, so that only this function's changes are undone.
    }
    Contents before = contents();
    if (!before.own().isMutable() && before.borrowed().isEmpty()) {
      return function.apply(state);
    }
    return constants.guarding(
        before.borrowed(), borrowed -> applyAndUndo(function, before.own(), borrowed));
  }

  /** The result (new events) gets copies of the state's parts, which may change before a write. */
  private <R> R applyAndUndo(Function<S, R> function, Imprint own, Imprint borrowed) {
    Predicate<Object> mayChangeWithState = // A view is a collection such as keySet().
        part -> own.has(part) || borrowed.has(part) || JdkParts.isView(part);
    try {
      R result = function.apply(state);
      return imprintToCopy(result).copy(result, mayChangeWithState);
    } finally {
      own.undoing().run(); // undoing() finds the changes so far, and run() reverts them.
    }
  }

  private Imprint imprintToCopy(@Nullable Object value) {
    return new Imprint(constants.parts, Collections.singleton(value), constants::keepsIdentity);
  }

  private <T> T deepCopy(T value) {
    return imprintToCopy(value).copy(value, part -> true);
  }

  @Override
  public S export() {
    Contents now = contents();
    if (now.borrowed().isEmpty()) {
      return now.own().isMutable() ? now.own().copy(state, part -> true) : state;
    }
    return constants.guarding(now.borrowed(), _ -> deepCopy(state));
  }

  @Override
  public <E> HeldState<S> after(List<E> events, BiFunction<S, E, S> evolve) {
    HeldState<S> next = evolved(events, evolve);
    contents().own().reportChanges(); // Warns if evolve has changed the state in place.
    return next;
  }

  private <E> HeldState<S> evolved(List<E> events, BiFunction<S, E, S> evolve) {
    S next = state;
    int guardedEvents = 0;
    List<Object> borrowed = contents().borrowed();
    for (E event : events) {
      S before = next;
      if (borrowed.isEmpty()) {
        next = evolve.apply(before, event);
      } else { // The state keeps copies of the constants that evolve changes.
        next =
            constants.guarding(
                borrowed, imprint -> imprint.withChangesCopied(evolve.apply(before, event)));
      }
      if (constants.has(next)) { // evolve has returned a constant, such as the initial state.
        borrowed = inspect(next).borrowed();
      } else if (!borrowed.isEmpty()) {
        // Constants mostly leave a state early, so look again after 1, 2, 4, 8, … guarded events.
        guardedEvents++;
        borrowed = Integer.bitCount(guardedEvents) == 1 ? inspect(next).borrowed() : borrowed;
      }
    }
    return new UndeclaredState<>(next, constants);
  }

  @Override
  public <E> HeldState<S> afterNew(List<E> events, BiFunction<S, E, S> evolve) {
    // A state may keep a part of an event, and change it before the event is written.
    List<E> copies = events.stream().map(this::deepCopy).toList();
    try {
      return evolved(copies, evolve);
    } finally {
      if (!isShareable()) {
        undo = isCopyable() ? contents().own().undoing() : () -> {};
      }
    }
  }

  @Override
  public boolean takeBack() {
    if (undo == null) {
      return true;
    } else if (!isCopyable()) {
      return false; // The imprint is incomplete, so the state cannot be used again.
    }
    undo.run();
    undo = null;
    return true;
  }

  @Override
  public boolean isShareable() {
    return isCopyable() && !contents().own().isMutable();
  }

  @Override
  public boolean isCopyable() {
    return contents().own().isComplete();
  }

  @Override
  public HeldState<S> asConstant() {
    return new UndeclaredState<>(state, new Constants(constants.parts, () -> state));
  }
}
