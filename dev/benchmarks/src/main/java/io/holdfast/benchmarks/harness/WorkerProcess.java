// SPDX-License-Identifier: Apache-2.0
package io.holdfast.benchmarks.harness;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.test.ChildJvm;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A JVM that runs one {@link Worker}. Not thread-safe.
 *
 * @param <T> the worker's interface
 */
public final class WorkerProcess<T> implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(20);

  /** Follows the last answer. */
  private static final String ENDED = "{\"failure\": \"its process has ended\"}";

  private final Class<T> type;
  private final String name;
  private final ChildJvm process;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  WorkerProcess(String name, Class<T> type, ChildJvm process) {
    this.type = type;
    this.name = name;
    this.process = process;
    process.readAnswers(answers::add, () -> answers.add(ENDED));
  }

  /** A proxy for the worker. Each call runs in its process, and returns when it has ended there. */
  public T remote() {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> call(method, arguments)));
  }

  private @Nullable Object call(Method method, Object[] arguments) throws Exception {
    process.send(WorkerCalls.encode(method, arguments));
    String answer = answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    if (answer == null) {
      throw new IllegalStateException("%s did not answer within %s".formatted(name, TIMEOUT));
    }
    if (answer.equals(ENDED)) {
      answers.add(ENDED); // for the next request
    }
    JsonNode parsed = WorkerCalls.JSON.readTree(answer);
    if (parsed.has(WorkerCalls.FAILURE)) {
      throw new IllegalStateException(
          "%s failed: %s".formatted(name, parsed.get(WorkerCalls.FAILURE).asText()));
    }
    return method.getReturnType() == void.class
        ? null
        : WorkerCalls.JSON.treeToValue(
            parsed, WorkerCalls.JSON.constructType(method.getGenericReturnType()));
  }

  public ChildJvm process() {
    return process;
  }

  /** Sends SIGTERM, and fails unless the process ends within that time. */
  public void stop(Duration limit) throws InterruptedException {
    process.terminate();
    if (!ENDED.equals(answers.poll(limit.toSeconds(), TimeUnit.SECONDS))) {
      throw new IllegalStateException("%s did not stop within %s".formatted(name, limit));
    }
  }

  /** Ends the process with SIGKILL, and waits until it is gone. */
  public void kill() {
    process.kill();
    close();
  }

  @Override
  public void close() {
    process.close(END_TIMEOUT);
  }
}
