// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Translates a method call to a line of JSON, and back. For example, {@code measure(load, window)}
 * becomes <code>{"&#64;type": "measure", "load": …, "windowMillis": 2000}</code>. A name identifies
 * a method, so a worker's interface must have no overloads.
 *
 * <p>{@code compare --baseline} sends these lines to other builds, so their form must stay.
 */
public final class WorkerCalls {
  public static final ObjectMapper JSON = new ObjectMapper();

  /** The only field in the answer to a call that has failed. */
  static final String FAILURE = "failure";

  private static final String METHOD = "@type";
  private static final String MILLIS = "Millis";

  private WorkerCalls() {}

  static String encode(Method method, Object[] arguments) {
    ObjectNode call = JSON.createObjectNode().put(METHOD, method.getName());
    Parameter[] parameters = method.getParameters();
    for (int i = 0; i < parameters.length; i++) {
      if (arguments[i] instanceof Duration duration) {
        call.put(parameters[i].getName() + MILLIS, duration.toMillis());
      } else {
        call.set(parameters[i].getName(), JSON.valueToTree(arguments[i]));
      }
    }
    return call.toString();
  }

  /** Makes an encoded call, and returns its result or its failure as JSON. */
  public static String execute(String line, Class<?> type, Object target)
      throws IOException, IllegalAccessException {
    JsonNode call = JSON.readTree(line);
    String name = call.path(METHOD).asText();
    Method method =
        Stream.of(type.getMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    Object[] arguments =
        Stream.of(method.getParameters()).map(parameter -> argument(call, parameter)).toArray();
    try {
      return JSON.writeValueAsString(method.invoke(target, arguments));
    } catch (InvocationTargetException e) {
      Throwable failure = e.getTargetException();
      String cause = failure.getCause() == null ? "" : "; cause: " + failure.getCause();
      return JSON.writeValueAsString(Map.of(FAILURE, failure + cause));
    }
  }

  private static Object argument(JsonNode call, Parameter parameter) {
    return parameter.getType() == Duration.class
        ? Duration.ofMillis(call.path(parameter.getName() + MILLIS).asLong())
        : JSON.convertValue(
            call.get(parameter.getName()), JSON.constructType(parameter.getParameterizedType()));
  }
}
