// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.feed;

import io.holdfast.internal.async.Clocks;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.feed.logs.LogQueries;
import io.holdfast.internal.fence.FenceStorage;
import io.holdfast.internal.writerlog.LogRow;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A process of a {@link FeedWorld}: its clocks, and its faulty connection to the keyspace. */
final class SimulatedProcess {
  /** All that a process can ask of the keyspace. */
  interface Connection extends FenceStorage<String>, LogQueries {}

  private static final Set<String> OTHER_READS =
      Set.of("contains", "readWholeTail", "epochAfter", "isUnlogged", "firstUndeleted");

  final Clocks clocks;
  final Connection storage;
  boolean mayWrite = true;
  UnaryOperator<LogRow> rowsAsRead = row -> row; // for planted bugs
  private final FeedWorld world;
  private long frozenUntil;
  private long lateEventUntil;
  private boolean isDead;

  SimulatedProcess(FeedWorld world) {
    this.world = world;
    long skew = world.random.nextInt(2_000);
    this.clocks =
        new Clocks(
            () -> Instant.ofEpochMilli(world.millis() + skew + 1), world::nanos, this::pause);
    this.storage =
        (Connection)
            Proxy.newProxyInstance(
                Connection.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) ->
                    // Only the first admission of a writer is a request. Events have no times here.
                    method.getReturnType() == CompletionStage.class
                            && !Set.of("admit", "admitStream", "storeSkew")
                                .contains(method.getName())
                        ? request(method, arguments)
                        : call(method, arguments));
  }

  /** Runs a step later, when the process is awake. */
  void after(long millis, Runnable step) {
    world.after(
        millis,
        () -> {
          if (world.millis() < frozenUntil) {
            after(frozenUntil - world.millis(), step);
          } else if (!isDead) {
            step.run();
          }
        });
  }

  void freeze(long millis) {
    frozenUntil = world.millis() + millis;
  }

  /** Requests in flight may still take effect. */
  void kill() {
    isDead = true;
  }

  private CompletionStage<Void> pause(Duration time) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    after(time.toMillis() + 1, () -> passed.complete(null));
    return passed;
  }

  private CompletionStage<Object> request(Method method, Object[] arguments) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    String name = method.getName();
    boolean writes = !name.startsWith("read") && !OTHER_READS.contains(name);
    boolean isSlow = world.fails(writes ? 8 : 0.5);
    Runnable timeOut =
        () ->
            answer.completeExceptionally(
                new StorageException(
                    "no answer to " + name, writes ? Effect.UNKNOWN : Effect.NONE));
    if (world.fails(writes ? 2 : 0.3)) {
      after(world.random.nextInt(100), timeOut);
    }
    // A reader gives an early entry up only after some five seconds.
    int least = isSlow && name.equals("insert") ? 6_000 : 0;
    int delay = world.random.nextInt(least, isSlow ? 8_000 : 8);
    if (least > 0) {
      lateEventUntil = world.millis() + 100;
    } else if (name.equals("insertLogRow") && world.millis() < lateEventUntil) {
      world.logsBesideLateEvent(this, (LogRow) arguments[1]);
    }
    if (isSlow) {
      world.delays(this, name, arguments, delay);
    }
    world.after(
        delay,
        () -> {
          if (writes && !mayWrite && world.bug == FeedWorld.Bug.A_REFUSED_REVOCATION_COUNTS) {
            after(0, () -> answer.complete(null));
          } else if (writes && (!mayWrite || world.isDiskFull)) {
            after(mayWrite ? 1_000 : 1, timeOut);
          } else {
            Object result =
                ((CompletionStage<?>) call(method, arguments)).toCompletableFuture().join();
            if (writes) {
              world.trace(() -> name + Arrays.toString(arguments) + " = " + result);
            }
            after(
                world.random.nextInt(world.fails(0.5) ? 3_000 : 8),
                () -> answer.complete(asRead(name, result)));
          }
        });
    return answer;
  }

  private Object asRead(String request, Object result) {
    return request.equals("readLog")
        ? ((List<?>) result).stream().map(LogRow.class::cast).map(rowsAsRead).toList()
        : result;
  }

  private Object call(Method method, Object[] arguments) {
    try {
      return method.invoke(world.keyspace, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the model cannot answer " + method, e);
    }
  }
}
