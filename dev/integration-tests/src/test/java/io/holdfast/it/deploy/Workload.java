// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/**
 * The command, variables and files that a project's image and manifests give a container. The
 * mounts are below a folder, so absolute paths in the command and the variables get that prefix.
 * The files stay as they are.
 */
final class Workload {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path project;
  private final Path root;
  private final JsonNode generators;
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, String> fieldsByVariable = new HashMap<>();
  private JsonNode command;

  /** Reads a manifest in the folder {@code kubernetes}, and then its patches. */
  Workload(Path project, Path root, String... manifests) throws IOException {
    this.project = project;
    this.root = root;
    generators = yaml("kustomization.yaml").get("configMapGenerator");
    String image = Files.readString(project.resolve("Dockerfile"));
    assertThat(image).contains("COPY target/*.jar /app/service.jar");
    Files.copy(
        project.resolve("target/orders-1.jar"),
        Files.createDirectories(root.resolve("app")).resolve("service.jar"));
    command = JSON.readTree(image.replaceFirst("(?s).*ENTRYPOINT", ""));
    for (String manifest : manifests) {
      JsonNode pod = yaml(manifest).at("/spec/template/spec");
      JsonNode container = pod.at("/containers/0");
      command = container.has("command") ? container.get("command") : command;
      readVariables(container);
      for (JsonNode mount : container.path("volumeMounts")) {
        mount(
            named(mount.get("name"), pod.get("volumes")),
            Path.of(root + mount.get("mountPath").asText()));
      }
    }
  }

  Pod start(Kubelet kubelet, String app) throws IOException {
    List<String> words = new ArrayList<>();
    command.forEach(word -> words.add(moved(word.asText())));
    return kubelet.start(
        app,
        words,
        fields -> {
          Map<String, String> all = new HashMap<>(variables);
          fieldsByVariable.forEach((name, field) -> all.put(name, fields.get(field)));
          return all;
        });
  }

  private void readVariables(JsonNode container) throws IOException {
    for (JsonNode source : container.path("envFrom")) {
      for (JsonNode literal : named(source.at("/configMapRef/name"), generators).get("literals")) {
        String[] parts = literal.asText().split("=", 2);
        variables.put(parts[0], moved(parts[1]));
      }
    }
    for (JsonNode variable : container.path("env")) {
      String name = variable.get("name").asText();
      JsonNode secret = variable.at("/valueFrom/secretKeyRef");
      if (variable.has("value")) {
        variables.put(name, moved(variable.get("value").asText()));
      } else if (secret.isObject()) {
        variables.put(
            name, Files.readString(secret(secret.get("name")).resolve(secret.get("key").asText())));
      } else {
        fieldsByVariable.put(name, variable.at("/valueFrom/fieldRef/fieldPath").asText());
      }
    }
  }

  private void mount(JsonNode volume, Path target) throws IOException {
    Files.createDirectories(target.getParent());
    if (volume.has("secret")) {
      Files.createSymbolicLink(target, secret(volume.at("/secret/secretName")).toRealPath());
    } else if (volume.has("configMap")) {
      Files.createDirectory(target);
      for (JsonNode file : named(volume.at("/configMap/name"), generators).get("files")) {
        Files.copy(project.resolve("kubernetes/" + file.asText()), target.resolve(file.asText()));
      }
    }
  }

  private Path secret(JsonNode name) {
    return project.resolve("secrets").resolve(name.asText());
  }

  private String moved(String value) {
    return value.startsWith("/") ? root + value : value.replace("=/", "=" + root + "/");
  }

  private JsonNode yaml(String name) throws IOException {
    Object document = new Yaml().load(Files.readString(project.resolve("kubernetes/" + name)));
    return JSON.valueToTree(document);
  }

  private static JsonNode named(JsonNode name, JsonNode list) {
    return StreamSupport.stream(list.spliterator(), false)
        .filter(element -> element.get("name").equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " is not in " + list));
  }
}
