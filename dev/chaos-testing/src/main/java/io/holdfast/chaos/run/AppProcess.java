// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.run;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.holdfast.chaos.app.AppMain;
import io.holdfast.chaos.app.Lines;
import io.holdfast.chaos.app.Reply;
import io.holdfast.chaos.app.Request;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.test.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An application process. It ends with this one at the latest. Thread-safe. */
final class AppProcess {
  /** Hears of a consumer's deliveries, one at a time. */
  interface ConsumerListener {
    /** Returns how long the consumer has to wait before it goes on. */
    Duration delivered(Reply.Delivery delivery);

    /** Its finite read has come to the end. */
    void finished();

    /** Its offset was refused. */
    void expired();

    /** Nothing more comes from this process. */
    void ended(String reason);
  }

  private final String name;
  private final ChildJvm process;
  private final HealthCheck health = new HealthCheck();
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<Outcome>> pending = new ConcurrentHashMap<>();
  private final Map<String, ConsumerListener> consumers = new ConcurrentHashMap<>();
  private final CompletableFuture<String> address = new CompletableFuture<>();
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicReference<@Nullable String> cause = new AtomicReference<>();
  private volatile List<AppProcess> contacts = List.of();
  private volatile Reply.Hosting hosting = new Reply.Hosting(Set.of(), false, 0);
  private int freezes;

  /** Keeps requests in order. Its thread blocks while the pipe to the process is full. */
  private final Executor sender =
      new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());

  private AppProcess(String name, ChildJvm process, Map<String, ConsumerListener> durable) {
    this.name = name;
    this.process = process;
    this.consumers.putAll(durable);
    process.readAnswers(this::handle, this::end);
  }

  /**
   * Starts one that belongs to no cluster yet.
   *
   * @param jvmOptions further options of its JVM
   * @param config its configuration as one line of JSON
   * @param folder of the run, where its log goes
   * @param durable consumers that it runs by itself, by their names
   */
  static AppProcess start(
      String name,
      List<String> jvmOptions,
      String config,
      Path folder,
      Map<String, ConsumerListener> durable) {
    ChildJvm process =
        ChildJvm.startSmall(
            name,
            PlantedBug.classPath(folder),
            ProcessBuilder.Redirect.appendTo(folder.resolve(name + ".log").toFile()),
            Stream.concat(
                    jvmOptions.stream(),
                    Stream.of(
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Dholdfast.chaos.driver-log=WARN",
                        AppMain.class.getName()))
                .toList());
    process.send(config);
    return new AppProcess(name, process, durable);
  }

  String name() {
    return name;
  }

  CompletableFuture<String> address() {
    return address;
  }

  /** Completes when the process is of use; fails if it ends before. */
  CompletableFuture<Void> joined() {
    return joined;
  }

  /** Completes when the process has ended, and all that it has said is known. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  boolean isOfUse() {
    return joined.isDone() && !joined.isCompletedExceptionally() && !ended.isDone();
  }

  /** Its latest report. */
  Reply.Hosting hosting() {
    return hosting;
  }

  /** Whether it was told to end, or has said that it ends. */
  boolean isEnding() {
    return cause.get() != null;
  }

  /** Why it has ended. */
  String cause() {
    return requireNonNullElse(cause.get(), "the cause is unknown; see %s.log".formatted(name));
  }

  /** Whether it has begun, belongs to no cluster, and none of those that it was to join lives. */
  boolean hasNobodyToJoin() {
    return address.isDone()
        && !joined.isDone()
        && contacts.stream().allMatch(contact -> contact.ended().isDone());
  }

  /** Lets it join the cluster of these; of itself alone, a new one. */
  void join(List<AppProcess> members) {
    contacts = List.copyOf(members);
    send(new Request.Join(members.stream().map(member -> member.address().join()).toList()));
  }

  /** See {@link Request.MoveClock}. */
  void moveClock(long aheadMillis, int percent) {
    send(new Request.MoveClock(aheadMillis, percent));
  }

  /** See {@link HealthCheck}. */
  boolean isHealthy() {
    return health.isHealthy();
  }

  /**
   * Fails if the process ends before it has answered; never completes while it is frozen. A caller
   * that does not want to wait any longer fails the future.
   */
  CompletableFuture<Outcome> perform(Operation operation) {
    long number = numbers.incrementAndGet();
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    pending.put(number, answer);
    health.requested();
    var _ =
        answer.whenComplete((outcome, failure) -> {
          pending.remove(number);
          if (failure == null) {
            health.answered();
          } else {
            health.gaveUp();
          }
        });
    send(new Request.Perform(number, operation));
    if (ended.isDone()) {
      answer.completeExceptionally(hasEnded());
    }
    return answer;
  }

  void follow(Request.Follow follow, ConsumerListener listener) {
    String consumer = follow.consumer();
    consumers.put(consumer, listener);
    send(follow);
    if (ended.isDone() && consumers.remove(consumer, listener)) {
      listener.ended("the process has ended");
    }
  }

  private void send(Request request) {
    String line = Lines.write(request);
    sender.execute(() -> process.send(line));
  }

  private void sendAfter(Duration delay, Request request) {
    if (delay.isZero()) {
      send(request);
    } else {
      CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> send(request));
    }
  }

  private void handle(String line) {
    try {
      handle(Lines.read(line, Reply.class));
    } catch (JsonProcessingException e) {
      // The last line of a process that was killed, or the JVM's own last words.
      if (line.contains("OutOfMemoryError") || line.contains("A fatal error")) {
        cause.compareAndSet(null, line);
      }
    }
  }

  private void handle(Reply reply) {
    if (reply instanceof Reply.Listening listening) {
      address.complete(listening.address());
    } else if (reply instanceof Reply.Joined) {
      Priority.lower(process.pid());
      joined.complete(null);
    } else if (reply instanceof Reply.Hosting now) {
      hosting = now;
    } else if (reply instanceof Reply.Ending ending) {
      cause.compareAndSet(null, ending.cause());
    } else if (reply instanceof Reply.Performed performed) {
      CompletableFuture<Outcome> answer = pending.get(performed.number());
      if (answer != null) {
        answer.complete(performed.outcome());
      }
    } else if (reply instanceof Reply.Delivery delivery) {
      ConsumerListener listener = consumers.get(delivery.consumer());
      if (listener != null) {
        sendAfter(listener.delivered(delivery), new Request.Delivered(delivery.number()));
      }
    } else if (reply instanceof Reply.Finished finished) {
      Optional.ofNullable(consumers.get(finished.consumer())).ifPresent(ConsumerListener::finished);
    } else if (reply instanceof Reply.Expired expired) {
      Optional.ofNullable(consumers.get(expired.consumer())).ifPresent(ConsumerListener::expired);
    } else if (reply instanceof Reply.FollowEnded over) {
      ConsumerListener listener = consumers.remove(over.consumer());
      if (listener != null) {
        listener.ended(over.reason());
      }
    }
  }

  private void end() {
    ended.complete(null);
    address.completeExceptionally(hasEnded());
    joined.completeExceptionally(hasEnded());
    pending.values().forEach(answer -> answer.completeExceptionally(hasEnded()));
    for (String consumer : List.copyOf(consumers.keySet())) {
      ConsumerListener listener = consumers.remove(consumer);
      if (listener != null) {
        listener.ended("the process has ended");
      }
    }
  }

  private IllegalStateException hasEnded() {
    return new IllegalStateException("process " + name + " has ended");
  }

  /** Stops all its threads, until each fault that has frozen it has resumed it. */
  synchronized void freeze() {
    freezes++;
    process.freeze();
  }

  synchronized void resume() {
    freezes--;
    if (freezes == 0) {
      process.resume();
    }
  }

  /** Asks it to leave its cluster and to end. */
  void terminate() {
    cause.compareAndSet(null, "the run has stopped it with SIGTERM");
    process.terminate();
  }

  /** Ends it at once, a frozen one too. */
  void kill() {
    cause.compareAndSet(null, "the run has killed it");
    process.kill();
  }
}
