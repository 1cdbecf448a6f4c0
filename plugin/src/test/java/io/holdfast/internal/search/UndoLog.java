// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Nested savepoints for all objects that can be reached from one. With them a search undoes a step,
 * also in production code, futures and callbacks, none of which can be copied.
 *
 * <p>It knows the value that each field and array element had at the latest savepoint, and rolls
 * back by writing those values where they differ. Static fields are not covered, and no other
 * thread may change the objects.
 */
final class UndoLog {
  /** How much was tracked before a savepoint, and how to get the earlier saved values back. */
  private record Savepoint(int objects, int references, int words, List<Runnable> reversals) {}

  private final Set<Object> tracked = Collections.newSetFromMap(new IdentityHashMap<>(1024));
  private final Deque<Object> trackedInOrder = new ArrayDeque<>();
  private final Slots references = new Slots.References(this::track);
  private final Slots words = new Slots.Words();
  private final Deque<Savepoint> savepoints = new ArrayDeque<>();

  UndoLog(Object root) {
    track(root);
  }

  /** Makes the present state the latest savepoint. */
  void save() {
    List<Runnable> reversals = new ArrayList<>();
    savepoints.push(new Savepoint(tracked.size(), references.size, words.size, reversals));
    words.saveChanges(reversals);
    references.saveChanges(reversals);
  }

  /** Returns to the latest savepoint, which stays. */
  void rollBack() {
    words.undoChanges();
    references.undoChanges();
  }

  /** Forgets the latest savepoint, and leaves the objects as they are. */
  void release() {
    Savepoint savepoint = savepoints.pop();
    savepoint.reversals.forEach(Runnable::run);
    references.size = savepoint.references;
    words.size = savepoint.words;
    while (tracked.size() > savepoint.objects) {
      tracked.remove(trackedInOrder.pop());
    }
  }

  private void track(@Nullable Object object) {
    if (object == null) {
      return;
    }
    ObjectLayout layout = ObjectLayout.of(object);
    if (!layout.isConstant() && tracked.add(object)) {
      trackedInOrder.push(object);
      layout.forEachWord(object, offset -> words.add(object, offset));
      layout.forEachReference(object, offset -> references.add(object, offset));
      layout.forEachFinalReference(object, this::track);
    }
  }
}
