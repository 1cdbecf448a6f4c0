// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.eventstore.states;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the objects of a decider's state, each with its fields and elements (its {@link Parts}).
 * For a cart with the list [a], it records "cart: list" and "list: a". If a decider then adds b,
 * {@link #hasChanged} notices it, and {@link #undoing} refills the same list with a.
 *
 * <p>It also copies objects, so that such an undoing does not reach them. A copy of the list needs
 * a copy of the cart, its owner. An imprint calls no method of the state but those of collections
 * and the constructors of records. A view, such as a sublist or a key set, shows another collection
 * and changes with it.
 */
@SuppressWarnings("ReferenceEquality")
public final class Imprint {
  /** An object, its recorded parts, and the objects of which it is a part. */
  private record Node(Object object, List<?> parts, List<Node> owners) {}

  private final Parts inspector;
  private final List<Node> nodes = new ArrayList<>(); // Roots first.
  private final IdentityHashMap<Object, Node> byObject = new IdentityHashMap<>(2);
  private final List<Object> skipped = new ArrayList<>();
  private boolean isMutable;

  /** The class of an object that cannot be inspected, copied or restored. */
  private volatile @Nullable Class<?> unknownClass;

  /** Objects that match {@code isSkipped} are not inspected, but listed in {@link #skipped}. */
  Imprint(Parts inspector, Collection<?> roots, Predicate<Object> isSkipped) {
    this.inspector = inspector;
    roots.forEach(root -> add(root, /* owner= */ null, isSkipped));
    for (int i = 0; i < nodes.size(); i++) { // Breadth first: add() extends the list.
      Node owner = nodes.get(i);
      owner.parts().forEach(part -> add(part, owner, isSkipped));
    }
  }

  public static Imprint of(@Nullable Object state, Class<?> decider) {
    Parts inspector = new Parts(decider, /* eventType= */ decider); // Only their packages matter.
    return new Imprint(inspector, Collections.singleton(state), part -> false);
  }

  private void add(@Nullable Object object, @Nullable Node owner, Predicate<Object> isSkipped) {
    if (object == null || Parts.isValue(object)) {
      return;
    }
    Node node = byObject.get(object);
    if (node == null) {
      if (owner != null && Constants.isFieldOf(object.getClass(), object)) {
        return; // A singleton in a static field of its class is a leaf, like an enum's constant.
      } else if (isSkipped.test(object)) {
        skipped.add(object);
        return;
      } else if (!inspector.knows(object)) {
        unknownClass = object.getClass();
        return;
      }
      node = new Node(object, Parts.of(object), new ArrayList<>(1));
      nodes.add(node);
      byObject.put(object, node);
      isMutable |= Parts.isMutable(object);
      if (JdkParts.isWritableView(object)) { // A change through a subList, say, cannot be undone.
        isMutable = true;
        unknownClass = object.getClass();
      }
    }
    if (owner != null) {
      node.owners().add(owner);
    }
  }

  boolean has(Object object) {
    return byObject.containsKey(object);
  }

  List<Object> skipped() {
    return skipped;
  }

  boolean isMutable() {
    return isMutable;
  }

  boolean isComplete() {
    return unknownClass == null;
  }

  void reportUnknown() {
    Class<?> type = unknownClass;
    if (type != null) {
      inspector.report(type);
    }
  }

  private Class<?> rootClass() {
    return nodes.get(0).object().getClass();
  }

  /** Warns if the state was changed in place, once for each class of state. */
  void reportChanges() {
    if (isMutable && !inspector.hasReportedChange(rootClass())) {
      var _ = findAndReportChanges();
    }
  }

  /** Whether any object has other parts now. */
  public boolean hasChanged() {
    return nodes.stream().anyMatch(Imprint::isChanged);
  }

  private static boolean isChanged(Node node) {
    return !Parts.areSame(node.parts(), Parts.of(node.object()));
  }

  /** Finds the objects that were changed in place, and warns, because others may share them. */
  private List<Node> findAndReportChanges() {
    Predicate<Node> isMutated = node -> Parts.isMutable(node.object()) && isChanged(node);
    List<Node> changed = isMutable ? nodes.stream().filter(isMutated).toList() : List.of();
    if (!changed.isEmpty()) {
      inspector.reportChange(rootClass());
    }
    return changed;
  }

  /** An action that undoes the changes up to now. */
  Runnable undoing() {
    List<Node> changed = findAndReportChanges();
    return () -> {
      // Inner objects come first, because a set or a map needs their hash codes.
      for (int i = changed.size() - 1; i >= 0; i--) {
        Parts.fill(changed.get(i).object(), changed.get(i).parts());
      }
    };
  }

  /** The root with copies of the chosen mutable objects. On failure, warns and returns the root. */
  <T> T copy(T root, Predicate<Object> isChosen) {
    try {
      boolean mayChange =
          isMutable || nodes.stream().anyMatch(node -> JdkParts.isView(node.object()));
      Predicate<Object> needsCopy =
          part -> (Parts.isMutable(part) || JdkParts.isView(part)) && isChosen.test(part);
      return mayChange ? new Copy(needsCopy, /* keepsViews= */ false).of(root) : root;
    } catch (ReflectiveOperationException | RuntimeException | StackOverflowError e) {
      unknownClass = rootClass();
      reportUnknown();
      return root;
    }
  }

  /**
   * For an imprint of objects that all streams share: gives a state its own copies of those that an
   * event has changed. The caller then undoes the changes to the originals.
   */
  <T> T withChangesCopied(T state) {
    if (!hasChanged()) {
      return state;
    }
    Imprint later = new Imprint(inspector, Collections.singleton(state), part -> false);
    Predicate<Object> wasChanged =
        part -> byObject.containsKey(part) && isChanged(byObject.get(part));
    try {
      return later.new Copy(wasChanged, /* keepsViews= */ true).of(state);
    } catch (ReflectiveOperationException | RuntimeException | StackOverflowError e) {
      throw new IllegalStateException(
          "%s has changed a state that all streams share, and that cannot be copied; %s"
              .formatted(inspector.decider().getName(), Parts.REMEDY),
          e);
    }
  }

  /** Copies some objects and all that contain them. The others keep their identity. */
  private final class Copy {
    private final IdentityHashMap<Object, Node> toCopy = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Object> copyByOriginal = new IdentityHashMap<>();

    /** True if events will change the copy, so that its views must show the copied collections. */
    private final boolean keepsViews;

    Copy(Predicate<Object> isChosen, boolean keepsViews) {
      this.keepsViews = keepsViews;
      Deque<Node> waiting = new ArrayDeque<>();
      nodes.stream().filter(node -> isChosen.test(node.object())).forEach(waiting::add);
      while (!waiting.isEmpty()) {
        Node node = waiting.remove();
        if (toCopy.put(node.object(), node) == null) {
          waiting.addAll(node.owners());
        }
      }
    }

    @SuppressWarnings("unchecked") // A copy has the type of its original.
    <T> T of(T object) throws ReflectiveOperationException {
      Node node = toCopy.get(object);
      if (node == null) {
        return object;
      }
      Object copy = copyByOriginal.get(object);
      if (copy == null) {
        copy = keepsViews && JdkParts.isView(node.object()) ? createView(node) : create(node);
        copyByOriginal.put(object, copy);
      }
      return (T) copy;
    }

    /** A view hides its collection, so this looks for the only one with the same elements. */
    private Object createView(Node view) throws ReflectiveOperationException {
      List<Node> shown =
          toCopy.values().stream()
              .filter(other -> JdkParts.mayShow(view.object(), other.object()))
              .filter(other -> Parts.areSame(view.parts(), other.parts()))
              .toList();
      if (shown.size() != 1) {
        throw new InstantiationException("a view does not tell which collection it shows");
      }
      return JdkParts.readOnly(of(shown.get(0).object()));
    }

    private Object create(Node node) throws ReflectiveOperationException {
      Object blank = Parts.blank(node.object()); // null for records and read-only collections
      if (blank != null) {
        copyByOriginal.put(node.object(), blank); // Its parts may refer to it.
      }
      List<@Nullable Object> copies = new ArrayList<>();
      for (Object part : node.parts()) {
        // An inner class's outer object may be the decider: use a copy only if one exists already.
        copies.add(
            part instanceof Parts.Outer outer
                ? new Parts.Outer(copyByOriginal.getOrDefault(outer.object(), outer.object()))
                : of(part));
      }
      if (blank == null) {
        return Parts.construct(node.object(), copies);
      }
      Parts.fill(blank, copies);
      return blank;
    }
  }
}
