// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import static java.util.Objects.requireNonNull;

import io.holdfast.internal.search.compat.RawMemory;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fields and array elements, each with a saved value. A search compares some thousand of them after
 * each step, so they stand in flat arrays.
 */
abstract sealed class Slots {
  private static final int FIRST_CAPACITY = 1024;

  Object[] owners = new Object[FIRST_CAPACITY];
  int[] offsets = new int[FIRST_CAPACITY];
  int size;

  /** Adds a slot, and saves its value. */
  final void add(Object owner, long offset) {
    if (size == owners.length) {
      owners = Arrays.copyOf(owners, 2 * size);
      offsets = Arrays.copyOf(offsets, 2 * size);
      grow(2 * size);
    }
    owners[size] = owner;
    offsets[size] = Math.toIntExact(offset);
    save(size++);
  }

  /**
   * Saves the values that have changed.
   *
   * @param reversals gets the steps that bring the former saved values back
   */
  final void saveChanges(List<Runnable> reversals) {
    for (int slot = nextChanged(0); slot < size; slot = nextChanged(slot + 1)) {
      reversals.add(reversal(slot));
      save(slot);
    }
  }

  final void undoChanges() {
    for (int slot = nextChanged(0); slot < size; slot = nextChanged(slot + 1)) {
      restore(slot);
    }
  }

  /** Without an owner, an offset would be taken for an address. */
  final Object owner(int slot) {
    return requireNonNull(owners[slot]);
  }

  /**
   * Returns the size if there is none. It keeps the arrays in local variables, because the JVM
   * reads fields again after each unsafe access.
   */
  abstract int nextChanged(int from);

  abstract void save(int slot);

  abstract void restore(int slot);

  abstract Runnable reversal(int slot);

  abstract void grow(int capacity);

  static final class References extends Slots {
    private final Consumer<@Nullable Object> onSaved;
    private @Nullable Object[] saved = new Object[FIRST_CAPACITY];

    /**
     * @param onSaved gets each saved value, and may add slots
     */
    References(Consumer<@Nullable Object> onSaved) {
      this.onSaved = onSaved;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    int nextChanged(int from) {
      Object[] owners = this.owners;
      int[] offsets = this.offsets;
      @Nullable Object[] saved = this.saved;
      for (int slot = from, end = size; slot < end; slot++) {
        if (RawMemory.getObject(requireNonNull(owners[slot]), offsets[slot]) != saved[slot]) {
          return slot;
        }
      }
      return size;
    }

    @Override
    void save(int slot) {
      saved[slot] = RawMemory.getObject(owner(slot), offsets[slot]);
      onSaved.accept(saved[slot]);
    }

    @Override
    void restore(int slot) {
      RawMemory.putObject(owner(slot), offsets[slot], saved[slot]);
    }

    @Override
    Runnable reversal(int slot) {
      Object former = saved[slot];
      return () -> saved[slot] = former;
    }

    @Override
    void grow(int capacity) {
      saved = Arrays.copyOf(saved, capacity);
    }
  }

  /** Primitives, four bytes at a time. */
  static final class Words extends Slots {
    private int[] saved = new int[FIRST_CAPACITY];

    @Override
    int nextChanged(int from) {
      Object[] owners = this.owners;
      int[] offsets = this.offsets;
      int[] saved = this.saved;
      for (int slot = from, end = size; slot < end; slot++) {
        if (RawMemory.getInt(requireNonNull(owners[slot]), offsets[slot]) != saved[slot]) {
          return slot;
        }
      }
      return size;
    }

    @Override
    void save(int slot) {
      saved[slot] = RawMemory.getInt(owner(slot), offsets[slot]);
    }

    @Override
    void restore(int slot) {
      RawMemory.putInt(owner(slot), offsets[slot], saved[slot]);
    }

    @Override
    Runnable reversal(int slot) {
      int former = saved[slot];
      return () -> saved[slot] = former;
    }

    @Override
    void grow(int capacity) {
      saved = Arrays.copyOf(saved, capacity);
    }
  }
}
