// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.Cluster;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a {@link Survey} every second, on its own thread, until the node has chosen a cluster. */
final class Joining {
  private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

  /** Pods start at different times, so a shorter wait is normal. */
  private static final int ROUNDS_PER_WARNING = 30;

  private final Cluster cluster;
  private final ApiServer api;
  private final PodSettings settings;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "holdfast-joining"));

  /** The round after which this node has claimed, or chosen its cluster; null while it waits. */
  private volatile @Nullable Survey claim;

  private volatile String progress = "it is looking for the other pods";
  private int rounds;

  Joining(Cluster cluster, ApiServer api, PodSettings settings) {
    this.cluster = cluster;
    this.api = api;
    this.settings = settings;
  }

  void start() {
    var _ = thread.scheduleWithFixedDelay(this::round, 0, 1, TimeUnit.SECONDS);
  }

  void stop() {
    thread.shutdown();
  }

  /** The JSON of this node's {@link Report}. */
  String report() {
    return Report.render(cluster, claim != null, settings.mayFound());
  }

  /** Why the node is not a member yet. */
  String progress() {
    return progress;
  }

  private void round() {
    try {
      Survey survey = survey();
      switch (survey.next(claim)) {
        case WAIT -> waitBecause(reasonToWait(survey));
        case CLAIM -> claim = survey;
        case FOUND -> choose(survey, List.of(cluster.selfAddress()), "it founds a new cluster");
        case JOIN -> join(survey);
      }
    } catch (IOException e) {
      waitBecause(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      waitBecause(e.toString()); // An exception would cancel all further rounds.
    }
  }

  private static String reasonToWait(Survey survey) {
    if (!survey.silent().isEmpty()) {
      return "the pods %s do not answer at their port 'management', and may have a cluster. If this lasts, check the network policy, stop them, or give them another label if they are not nodes"
          .formatted(survey.silent());
    }
    return survey.mayFound()
        ? "it waits for another pod to found the cluster"
        : "no other pod has a cluster, and holdfast.kubernetes.new-cluster-enabled is off. Turn it on if no node runs any more";
  }

  private Survey survey() throws IOException {
    String selector = api.selector();
    List<Pod> pods = api.pods(selector);
    List<Pod> running = pods.stream().filter(Pod::isRunning).toList();
    Pod self =
        new Pod(
            settings.name(),
            new InetSocketAddress(settings.ip(), settings.port()),
            /* isRunning= */ true);
    if (!running.contains(self)) {
      throw new IOException(
          "Kubernetes does not list the pod %s as running at %s. If this lasts, check that it has the label %s, and that its container declares port %s with the name 'management'"
              .formatted(settings.name(), settings.ip(), selector, settings.port()));
    }
    Map<String, Report> reports = new HashMap<>();
    Set<String> silent = new TreeSet<>();
    for (Pod pod : pods) {
      if (pod.management().equals(self.management())) {
        continue;
      }
      try {
        Report report = Report.parse(JsonRequests.send(JsonRequests.to(pod.uri(Report.PATH))));
        reports.put(pod.name(), report);
        if (!report.members().isEmpty()) {
          break;
        }
      } catch (IOException e) {
        LOG.debug("The pod {} does not answer", pod.name(), e);
        // Otherwise the crashing pods of a bad build would block the rollout that replaces them.
        if (pod.isRunning()) {
          silent.add(pod.name());
        }
      }
    }
    Set<String> earlier =
        running.stream().takeWhile(pod -> !pod.equals(self)).map(Pod::name).collect(toSet());
    return new Survey(settings.mayFound(), earlier, reports, silent);
  }

  /**
   * After a crash, the members still have this address. As a seed node, it could found a cluster.
   */
  private void join(Survey survey) {
    List<Address> others =
        survey.members().stream()
            .map(AddressFromURIString::parse)
            .filter(member -> !member.equals(cluster.selfAddress()))
            .toList();
    if (others.isEmpty()) {
      waitBecause("the cluster has not yet removed the previous node of this pod");
    } else {
      choose(
          survey,
          others,
          "it joins %s, which must have the same system name and TLS settings".formatted(others));
    }
  }

  private void choose(Survey survey, List<Address> seeds, String step) {
    claim = survey;
    progress = step;
    LOG.info("This node has asked the other pods: {}", step);
    cluster.joinSeedNodes(seeds);
    stop();
  }

  private void waitBecause(String reason) {
    claim = null;
    if (++rounds % ROUNDS_PER_WARNING == 0) {
      LOG.warn("This node still has no cluster: {}", reason);
    } else if (!reason.equals(progress)) {
      LOG.info("This node has no cluster yet: {}", reason);
    }
    progress = reason;
  }
}
