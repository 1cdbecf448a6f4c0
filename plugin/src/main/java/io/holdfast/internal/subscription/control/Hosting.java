// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.control;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.holdfast.internal.async.Clocks.Moment;
import io.holdfast.internal.subscription.EventLoop;
import io.holdfast.internal.subscription.node.LocalSubscription;
import io.holdfast.internal.subscription.operations.RequestReceiver;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's share of a subscription's instances, as the {@link HostingRule} decides. Its polls
 * also drive the {@link BuildElection} and an operator's interrupts and requests. Use it on its
 * event loop only.
 *
 * <p>Nodes may disagree for a moment. So an instance begins only when all reachable members have
 * answered that they have none with its number, and no lost node may still run it. This only avoids
 * repeated events: the offset is safe anyway, since an instance's row has one owner. An example:
 *
 * <ol>
 *   <li>Node B joins, and instance 2 falls to it. B <em>reserves</em> it before it asks the others,
 *       so two nodes that ask at the same time cannot both begin.
 *   <li>Node A still runs it. B drops its reservation, and tries again at each poll.
 *   <li>If a member cannot be asked, the instance's last report must also show that it has stopped.
 * </ol>
 *
 * <p>A subscription that allows a quick takeover does not wait for a member whose streams have
 * failed over, nor for a removed one. Two nodes may then run an instance until the former owner
 * finds its row taken. When the member answers again, its instances move back as in step 1.
 *
 * <p>Cluster Sharding cannot place the instances: its coordinator runs on the oldest node, which
 * may not have started the subscription. A node that joins later knows that a member was removed,
 * but not when. So an instance whose last report is no orderly stop may wait for a whole {@code
 * down-removal-margin}, although no lost node has run it.
 */
public final class Hosting {
  /** The instances on this node. */
  public interface Instances {
    /** From now on, other nodes find the instance here. It does nothing yet. */
    void reserve(int number);

    void begin(int number);

    /** Asks a reserved instance to end. {@link #ended} follows. */
    void stop(int number);

    /** Is called at the start, and when the number of instances has changed. */
    void counted(int instances);
  }

  private final LocalSubscription local;
  private final EventLoop loop;
  private final Members members;
  private final BuildElection election;
  private final Instances instances;
  private final RequestReceiver requests;

  /** The last interrupt that has taken effect here. */
  private volatile @Nullable UUID interrupted;

  /** Each instance until it ends. Its token keeps late answers from deciding a new reservation. */
  private final Map<Integer, Object> reserved = new TreeMap<>();

  /**
   * These do not begin again before the next {@link Members#keepAlive} interval, or two clusters
   * would keep taking them from each other.
   */
  private final Set<Integer> recentlyBegun = new HashSet<>();

  private Subscription definition;
  private Set<?> removedMembers = Set.of();

  /** When this node last learned of a removed member; the time of the removal is not known. */
  private @Nullable Moment lastRemoval;

  public Hosting(
      LocalSubscription local,
      EventLoop loop,
      Members members,
      BuildElection election,
      Instances instances) {
    this.local = local;
    this.loop = loop;
    this.members = members;
    this.election = election;
    this.instances = instances;
    this.definition = local.definition();
    this.interrupted = definition.interruption();
    this.requests =
        new RequestReceiver(
            local,
            new RequestedWork(local, row -> Objects.equals(row.interruption(), interrupted)));
    instances.counted(definition.instances());
    forgetBegunPeriodically();
    pollLater();
  }

  private void forgetBegunPeriodically() {
    recentlyBegun.clear();
    loop.after(members.keepAlive(), this::forgetBegunPeriodically);
  }

  private void pollLater() {
    if (!local.isClosed()) {
      loop.whenComplete(
          local.nextPoll(),
          (polledRow, failure) -> {
            if (failure == null) {
              polled(local.definition()); // A read may have found a later row meanwhile.
            } else {
              election.missedPoll(); // Without Cassandra, missing reports prove nothing.
              pollLater();
            }
          });
    }
  }

  private void polled(Subscription latest) {
    applyChanges(latest);
    local.meters().unattended(election.unattended()); // how overdue another build's reports are
    place();
    completedStage(latest).thenAccept(requests::polled); // A damaged row must not end the polls.
    // The election may store this node's build. The next poll follows even if it throws.
    loop.whenComplete(
        completedStage(latest).thenCompose(election::follow), (isStored, failure) -> pollLater());
  }

  private void applyChanges(Subscription latest) {
    if (latest.instances() != definition.instances()) {
      recentlyBegun.clear();
      instances.counted(latest.instances());
    }
    // After interrupt(), the handler's present calls get one more poll interval to complete.
    if (!Objects.equals(latest.interruption(), definition.interruption())) {
      Runnable giveUpPresentCalls =
          local.handling().calls().interruption("an operator has interrupted the handler");
      loop.after(
          local.settings().pollInterval(),
          () -> {
            giveUpPresentCalls.run();
            interrupted = latest.interruption();
          });
    }
    definition = latest;
  }

  /** Starts and stops instances. Should be called when the node's peers have changed. */
  public void place() {
    Optional<Set<String>> failedOver = local.failedOver();
    boolean couldAskAll = canAskAll(failedOver);
    Set<Integer> share =
        local.isClosed()
            ? Set.of()
            : election.rule().share(local.name(), definition, failedOver.orElse(Set.of()));
    recentlyBegun.retainAll(share);
    for (int number : List.copyOf(reserved.keySet())) {
      if (!share.contains(number)) {
        instances.stop(number);
      }
    }
    for (int number : share) {
      if (!recentlyBegun.contains(number) && !reserved.containsKey(number)) {
        reserve(number, couldAskAll, failedOver.orElse(Set.of()));
      }
    }
  }

  private void reserve(int number, boolean couldAskAll, Set<String> failedOver) {
    Object token = new Object();
    reserved.put(number, token);
    instances.reserve(number);
    loop.whenComplete(
        members.anyRuns(number, /* except= */ failedOver),
        (isTaken, failure) -> {
          boolean noneRunsIt = Boolean.FALSE.equals(isTaken); // False after a failure.
          // A node that was lost before or during the request was not asked, and may still run it.
          if (noneRunsIt && (!couldAskAll || !canAskAll(local.failedOver()))) {
            beginIfLastReportAllows(number, token);
          } else {
            beginOrStop(number, token, noneRunsIt);
          }
        });
  }

  private void beginIfLastReportAllows(int number, Object token) {
    loop.whenComplete(
        local.report(number), // If this read fails, last is null.
        (last, failure) -> beginOrStop(number, token, last != null && HostingRule.isFree(last)));
  }

  private void beginOrStop(int number, Object token, boolean mayBegin) {
    if (!token.equals(reserved.get(number))) {
      return;
    }
    if (mayBegin) {
      recentlyBegun.add(number);
      instances.begin(number);
    } else {
      instances.stop(number);
    }
  }

  /**
   * False while a member that must be waited for is unreachable, or is removed and may still run.
   * Records new removals.
   */
  private boolean canAskAll(Optional<Set<String>> failedOver) {
    Members.View view = members.view();
    if (!removedMembers.containsAll(view.removed())) {
      lastRemoval = local.clocks().now();
    }
    removedMembers = view.removed();
    if (failedOver.isPresent()) {
      return failedOver.get().containsAll(view.lost());
    }
    return view.lost().isEmpty()
        && (lastRemoval == null
            || local.clocks().remaining(members.downRemovalMargin(), lastRemoval).isZero());
  }

  public void ended(int number) {
    reserved.remove(number);
  }
}
