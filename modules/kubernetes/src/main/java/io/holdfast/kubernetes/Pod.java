// SPDX-License-Identifier: Apache-2.0
package io.holdfast.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.Comparator;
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

  /** Empty if the pod has no address yet, has ended, or has no port named {@code management}. */
  static Optional<Pod> parse(JsonNode pod) {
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
        return Optional.of(
            new Pod(
                pod.at("/metadata/name").asText(),
                new InetSocketAddress(ip, port.path("containerPort").asInt()),
                status.path("state").hasNonNull("running")
                    && !pod.path("metadata").hasNonNull("deletionTimestamp")));
      }
    }
    return Optional.empty();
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
