// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A pod that may have a node.
 *
 * @param management the address of its {@link ManagementServer}
 * @param isRunning false if the pod is being deleted, or its container waits for a start
 */
record Pod(String name, InetSocketAddress management, boolean isRunning) {
  /** The lowest address comes first. */
  static final Comparator<Pod> ORDER =
      Comparator.comparing((Pod pod) -> pod.management.getAddress().getAddress(), Arrays::compare)
          .thenComparingInt(pod -> pod.management.getPort());

  /**
   * Empty if the pod has no address yet, has ended, or is a job without a node.
   *
   * @param usualPort for a pod that names no port {@code management}. It may have the node of an
   *     earlier build, so it must not be overlooked.
   */
  static Optional<Pod> parse(JsonNode pod, int usualPort) {
    String ip = pod.at("/status/podIP").asText();
    // The address of a pod that has ended may belong to another one.
    if (ip.isEmpty() || Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText())) {
      return Optional.empty();
    }
    for (JsonNode container : pod.at("/spec/containers")) {
      JsonNode port = named("management", container.path("ports"));
      if (!port.isMissingNode()) {
        JsonNode status =
            named(container.path("name").asText(), pod.at("/status/containerStatuses"));
        return Optional.of(of(pod, port.path("containerPort").asInt(), List.of(status)));
      }
    }
    return pod.at("/metadata/ownerReferences").findValuesAsText("kind").contains("Job")
        ? Optional.empty()
        : Optional.of(of(pod, usualPort, pod.at("/status/containerStatuses")));
  }

  private static Pod of(JsonNode pod, int port, Iterable<JsonNode> containerStatuses) {
    boolean isRunning = false;
    for (JsonNode status : containerStatuses) {
      isRunning |= status.path("state").hasNonNull("running");
    }
    return new Pod(
        pod.at("/metadata/name").asText(),
        new InetSocketAddress(pod.at("/status/podIP").asText(), port),
        isRunning && !pod.path("metadata").hasNonNull("deletionTimestamp"));
  }

  private static JsonNode named(String name, JsonNode list) {
    for (JsonNode element : list) {
      if (element.path("name").asText().equals(name)) {
        return element;
      }
    }
    return JsonNodeFactory.instance.missingNode();
  }

  URI uri(String path) {
    return URI.create(
        "http://%s:%s%s"
            .formatted(PodSettings.host(management.getHostString()), management.getPort(), path));
  }
}
