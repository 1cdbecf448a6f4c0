// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.failover;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Identify;

/** The {@link FailoverActor}s of the members, by the ids of their nodes. Not thread-safe. */
final class Peers {

  private final ActorRef self;
  private final Map<String, ActorRef> actors = new HashMap<>();
  private final Set<String> ready = new HashSet<>();

  Peers(ActorRef self) {
    this.self = self;
  }

  Set<String> ids() {
    return actors.keySet();
  }

  /** Returns whether the peer is new. */
  boolean add(String id, ActorRef actor) {
    return actors.put(id, actor) == null;
  }

  void remove(String id) {
    actors.remove(id);
    ready.remove(id);
  }

  void setReady(String id) {
    ready.add(id);
  }

  /** The peers that are not known to have connected to Cassandra. */
  List<String> unready() {
    return actors.keySet().stream().filter(id -> !ready.contains(id)).toList();
  }

  void tell(String id, FailoverMessage message) {
    ActorRef actor = actors.get(id);
    if (actor != null) {
      actor.tell(message, self);
    }
  }

  /** The answer is an {@code ActorIdentity} with this id. */
  void ping(String id) {
    ActorRef actor = actors.get(id);
    if (actor != null) {
      actor.tell(new Identify(id), self);
    }
  }
}
