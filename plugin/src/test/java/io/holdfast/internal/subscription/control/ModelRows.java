// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.Objects.requireNonNull;

import io.holdfast.feed.FeedOffset;
import io.holdfast.feed.ParkedEvent;
import io.holdfast.internal.feed.offset.InstanceSlices;
import io.holdfast.internal.subscription.MemorySubscriptions;
import io.holdfast.internal.subscription.handler.OwedAnnotation;
import io.holdfast.internal.subscription.handler.OwedEvents;
import io.holdfast.internal.subscriptionstore.ParkedRows;
import io.holdfast.internal.subscriptionstore.Retirement;
import io.holdfast.internal.subscriptionstore.SubscriptionStore;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Progress;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The subscription's rows, which nodes reach by requests. Each request is atomic. */
final class ModelRows {
  private static final Set<String> UNTRACED =
      Set.of("read", "find", "readEach", "progress", "parked", "beat", "isOwner");

  private final World world;
  private final ModelLog log;
  private final PlantedBug bug;
  final SubscriptionStore rows;
  final SimulatedRequests requests;
  final Redeliveries redeliveries;

  /** The process that owns each instance. */
  private final Map<Integer, World.Machine> owners = new HashMap<>();

  /** Since when the owner has reported that it runs the instance. */
  private final Map<Integer, Long> runningSince = new HashMap<>();

  /** The name under which new nodes start the subscription. */
  String name = "test";

  private record Lease(@Nullable Object holder, long until) {}

  /** By the subscription's name, as in Cassandra. */
  private final Map<Object, Lease> leases = new HashMap<>();

  /** The row that a planted bug keeps showing to each process. */
  private final Map<World.Machine, Subscription> stale = new HashMap<>();

  private final Map<String, String> pages = new HashMap<>();

  /** When a row of a parked event was last stored or removed. */
  ModelRows(World world, ModelLog log, PlantedBug bug, int instances, int checkpointEvents) {
    this.world = world;
    this.log = log;
    this.bug = bug;
    this.rows = new MemorySubscriptions(log.store(world.outside, false));
    this.requests = new SimulatedRequests(world, this);
    this.redeliveries = new Redeliveries(world, checkpointEvents);
    rows.register(name, instances, FeedOffset.beginning());
  }

  static <T> T now(CompletionStage<T> done) {
    return done.toCompletableFuture().join();
  }

  Subscription definition() {
    return now(rows.find(name)).orElseThrow();
  }

  /** Includes the events that are still retried. */
  List<ParkedEvent> parked() {
    ParkedRows all = new ParkedRows(rows, name, definition());
    return IntStream.range(0, definition().instances())
        .mapToObj(instance -> now(all.ofInstance(instance)).orElseThrow())
        .flatMap(List::stream)
        .toList();
  }

  /** The events that an offset names, by the pages that were stored so far. */
  OwedEvents owedIn(String offset) {
    String text = OwedAnnotation.textIn(Optional.of(offset));
    return now(OwedAnnotation.read(
            text, id -> CompletableFuture.completedFuture(pages.getOrDefault(id, ""))))
        .events();
  }

  private static boolean isPage(Object row) {
    return row instanceof ParkedEvent parked && parked.version() == 0;
  }

  boolean hasRunSince(World.Machine machine, int instance, long millis) {
    return machine.equals(owners.get(instance))
        && runningSince.getOrDefault(instance, Long.MAX_VALUE) < millis;
  }

  SubscriptionStore from(World.Machine machine) {
    Map<String, String> firstBuild = new HashMap<>();
    return (SubscriptionStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {SubscriptionStore.class},
            (self, method, values) ->
                method.isDefault()
                    ? InvocationHandler.invokeDefault(self, method, values)
                    : plantedAnswer(
                        method,
                        machine.request(() -> carryOut(machine, method, values, firstBuild))));
  }

  private CompletionStage<?> plantedAnswer(Method method, CompletionStage<?> answer) {
    return bug == PlantedBug.TRUSTS_REPORT_IN_FLIGHT && method.getName().equals("checkpoint")
        ? CompletableFuture.completedFuture(true)
        : answer;
  }

  private @Nullable Object carryOut(
      World.Machine machine, Method method, Object[] values, Map<String, String> ownBuild) {
    String name = method.getName();
    Optional<?> planted = plantedInRetirement(machine, name, values);
    if (planted.isPresent()) {
      return planted.get();
    } else if (name.equals("lease")) {
      Lease lease = leases.get(values[0]);
      Object holder = lease != null && world.millis() < lease.until() ? lease.holder() : null;
      if (Objects.equals(holder, values[1])) {
        holder = values[2];
        leases.put(
            values[0], new Lease(holder, world.millis() + ((Duration) values[3]).toMillis()));
      }
      return Objects.equals(holder, values[2]);
    } else if (name.equals("park") && bug == PlantedBug.PARKS_NO_ROW) {
      return null;
    } else if (name.equals("park") && bug == PlantedBug.STORES_NO_PAGE && isPage(values[1])) {
      return null;
    } else if (name.equals("park") && ParkedRows.isRetried((ParkedEvent) values[1])) {
      values[1] = plantedAside((ParkedEvent) values[1]);
    }
    plantInRequest(name, values);
    Object result = invoke(method, values);
    observe(machine, name, values, result);
    if (name.equals("setBuild") && Boolean.TRUE.equals(result)) {
      ownBuild.put(this.name, (String) values[2]);
    }
    return planted(name, values, result, ownBuild.get(this.name));
  }

  private Optional<?> plantedInRetirement(World.Machine machine, String method, Object[] values) {
    if (bug == PlantedBug.RENAMES_WITHOUT_ROWS
        && method.equals("park")
        && !name.equals(values[0])) {
      values[0] = "nowhere";
    } else if ((bug == PlantedBug.IGNORES_RETIREMENT && method.equals("read"))
        || (bug == PlantedBug.CONFIRMS_RETIREMENT_BLINDLY && method.equals("find"))) {
      Optional<Subscription> found = now(rows.find((String) values[0]));
      Optional<Retirement> retirement = found.flatMap(row -> Retirement.in(row.build()));
      if (method.equals("read")) {
        found.filter(any -> retirement.isEmpty()).ifPresent(row -> stale.put(machine, row));
        return Optional.ofNullable(stale.get(machine));
      }
      retirement
          .filter(one -> one.stage() == Retirement.Stage.DELETING)
          .ifPresent(any -> stale.put(machine, found.orElseThrow()));
      return stale.containsKey(machine)
          ? Optional.of(Optional.of(stale.get(machine)))
          : Optional.empty();
    }
    return Optional.empty();
  }

  private ParkedEvent plantedAside(ParkedEvent row) {
    if (bug == PlantedBug.SETS_NOTHING_ASIDE) {
      throw new IllegalStateException("no such row");
    }
    return bug != PlantedBug.PARKS_AT_ONCE
        ? row
        : new ParkedEvent(
            row.instance(),
            row.streamId(),
            row.version(),
            row.offset(),
            -row.attempts(),
            row.error(),
            row.parkedAt(),
            row.generation());
  }

  private @Nullable Object invoke(Method method, Object[] values) {
    try {
      return now((CompletionStage<?>) method.invoke(rows, values));
    } catch (IllegalAccessException | InvocationTargetException e) {
      throw new LinkageError(method.getName(), e);
    }
  }

  private void observe(
      World.Machine machine, String name, Object[] values, @Nullable Object result) {
    if ((name.equals("park") || name.equals("removeParked")) && isPage(values[1])) {
      ParkedEvent page = (ParkedEvent) values[1];
      pages.put(page.streamId(), page.error());
      return;
    } else if (name.equals("park")) {
      ParkedEvent row = (ParkedEvent) values[1];
      ModelLog.Event event = log.event(row.streamId(), row.version());
      int instance = InstanceSlices.instanceOf(row.streamId(), definition().instances());
      event.isParkedAnew = true;
      // A replay that fails also stores a row, on any node, but only for an event that has one.
      event.isParkedByFormerOwner |= event.parkedUntil < 0 && !machine.equals(owners.get(instance));
    }
    if (!UNTRACED.contains(name)) {
      world.trace(() -> "%s %s -> %s".formatted(name, Arrays.toString(values), result));
    }
    if (!this.name.equals(values == null ? null : values[0])) {
      return;
    } else if (name.equals("replaceRequest")) {
      requests.observe((Integer) values[1], (SubscriptionStore.RequestRow) values[3]);
    } else if (name.equals("take")) {
      owners.put((Integer) values[1], machine);
      redeliveries.taken(machine, (Integer) values[1], definition().instances());
      runningSince.remove((Integer) values[1]);
    } else if (name.equals("checkpoint") && Boolean.TRUE.equals(result)) {
      redeliveries.stored((Integer) values[1], ((Progress) values[3]).offset());
      boolean isFree = HostingRule.isFree(Optional.of((Progress) values[3]));
      runningSince.merge(
          (Integer) values[1],
          isFree ? Long.MAX_VALUE : world.millis(),
          isFree ? Math::max : Math::min);
    } else if (name.equals("park") || name.equals("removeParked")) {
      ParkedEvent row = (ParkedEvent) values[1];
      log.event(row.streamId(), row.version()).parkedUntil = world.millis();
    } else if (name.equals("setBuild")
        && Boolean.TRUE.equals(result)
        && machine.equals(world.outside)) {
      log.acceptedAt = world.millis();
    }
  }

  private void plantInRequest(String name, Object[] values) {
    if (bug == PlantedBug.HIDES_FAILURES
        && name.equals("checkpoint")
        && ((Progress) values[3]).error() != null) {
      values[3] = withState((Progress) values[3], "RUNNING");
    } else if (bug == PlantedBug.MERGES_TO_LATEST && name.equals("rescale")) {
      values[2] =
          Collections.max(
              InstanceSlices.offsets((FeedOffset) values[2]),
              Comparator.comparingLong(ModelLog::position));
    }
  }

  private static Progress withState(Progress report, String state) {
    return new Progress(report.generation(), report.offset(), state, 0, null, report.at());
  }

  private @Nullable Object planted(
      String name, Object[] values, @Nullable Object result, @Nullable String ownBuild) {
    if (bug == PlantedBug.IGNORES_QUEUE && name.equals("parked") && values.length > 2) {
      return List.of();
    } else if (bug == PlantedBug.NEEDS_NO_ACCEPTANCE
        && result instanceof Optional<?> found
        && found.orElse(null) instanceof SubscriptionStore.RequestRow row) {
      return Optional.of(
          new SubscriptionStore.RequestRow(row.token(), row.text().replace("OFFERED", "ACCEPTED")));
    } else if (bug == PlantedBug.HANDS_OVER_EARLY
        && name.equals("progress")
        && definition().isRescaling()) {
      return ((Optional<?>) requireNonNull(result))
          .map(any -> withState((Progress) any, Progress.HANDED_OVER));
    } else if (bug == PlantedBug.CONFIRMS_BLINDLY
        && ownBuild != null
        && result instanceof Subscription row) {
      return new Subscription(
          row.instances(),
          row.generation(),
          row.beginning(),
          row.paused(),
          row.firstInstances(),
          row.nextInstances(),
          ownBuild,
          row.interruption(),
          row.pauseStamp());
    }
    return result;
  }
}
