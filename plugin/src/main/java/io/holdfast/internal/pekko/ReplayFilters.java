// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.pekko;

import com.typesafe.config.Config;
import java.util.Locale;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.journal.ReplayFilter;
import org.jspecify.annotations.Nullable;

/** Runs Pekko's filter for events of several writers, if {@code replay-filter.mode} turns it on. */
public final class ReplayFilters {
  private final Config settings;
  private final ReplayFilter.@Nullable Mode mode;

  /**
   * @param journal the journal's section, whose mode Pekko has checked
   */
  public ReplayFilters(Config journal) {
    this.settings = journal.getConfig("replay-filter");
    this.mode =
        switch (settings.getString("mode").toLowerCase(Locale.ROOT)) {
          case "repair-by-discard-old" -> ReplayFilter.RepairByDiscardOld$.MODULE$;
          case "fail" -> ReplayFilter.Fail$.MODULE$;
          case "warn" -> ReplayFilter.Warn$.MODULE$;
          default -> null;
        };
  }

  /** Must be called on the journal's actor. */
  public void apply(ReplayRequest request, ActorContext journal) {
    ReplayFilter.Mode chosen = mode;
    if (chosen != null) {
      request.routeThrough(delivery -> start(chosen, delivery, journal));
    }
  }

  private Consumer<Object> start(
      ReplayFilter.Mode chosen, Consumer<Object> delivery, ActorContext journal) {
    ActorRef filter =
        journal.actorOf(
            ReplayFilter.props(
                journal.actorOf(Props.create(Outlet.class, delivery)),
                chosen,
                settings.getInt("window-size"),
                settings.getInt("max-old-writers"),
                settings.getBoolean("debug")));
    return answer -> filter.tell(answer, ActorRef.noSender());
  }

  /** Takes the filter's output in the place of the recovering actor. */
  static final class Outlet extends AbstractActor {
    private final Consumer<Object> delivery;

    Outlet(Consumer<Object> delivery) {
      this.delivery = delivery;
    }

    @Override
    public Receive createReceive() {
      return new MessageCases().match(Object.class, this::deliver).build();
    }

    private void deliver(Object answer) {
      delivery.accept(answer);
      if (ReplayRequest.isLast(answer)) {
        getContext().stop(getSelf());
      }
    }
  }
}
