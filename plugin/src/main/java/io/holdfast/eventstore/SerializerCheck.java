// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.holdfast.internal.async.Stages;
import io.holdfast.internal.eventstore.SerializerScan;
import io.holdfast.serialization.EventSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a build can read the events of a keyspace, before it is deployed.
 *
 * <pre>{@code
 * SerializerCheck.run(ConfigFactory.load(), serializer).toCompletableFuture().join().orThrow();
 * }</pre>
 *
 * <p>The check deserializes every stored event of the event store, with the upcasters. It does not
 * join a cluster or write anything. It leaves out snapshots, and the events of persistent actors.
 * It does not run deciders.
 *
 * @param events how many stored events were checked
 * @param skipped how many of them gave no payload, because they are erased, or because the
 *     serializer drops them, for example for lack of a key
 * @param findings ordered by type and schema version; empty if all events can be read
 */
public record SerializerCheck(long events, long skipped, List<Finding> findings) {
  /**
   * The unreadable events of one stored type and schema version.
   *
   * @param schemaVersion 0 if the payload is not JSON
   * @param lacksClass whether they are read, but only as JSON trees or bytes, which deciders and
   *     typed streams refuse. This happens if a class is renamed or removed
   * @param count how many events are affected
   * @param streamId with {@code version}, one of these events
   * @param reason why that event cannot be read. It may quote an unencrypted payload
   */
  public record Finding(
      String type,
      int schemaVersion,
      boolean lacksClass,
      long count,
      String streamId,
      long version,
      String reason) {
    @Override
    public String toString() {
      return "%s, schema version %s: %s unreadable, such as event %s of '%s': %s"
          .formatted(type, schemaVersion, count, version, streamId, reason);
    }
  }

  public SerializerCheck {
    findings = List.copyOf(findings);
  }

  /**
   * Checks a serializer. The running time grows with the size of the store; progress is logged.
   *
   * @param config the service's configuration. Its section {@code pekko} is ignored
   * @return fails with an {@link EventStoreException} if the keyspace does not exist, or cannot be
   *     read completely
   */
  public static CompletionStage<SerializerCheck> run(Config config, EventSerializer serializer) {
    requireNonNull(serializer, "serializer");
    return run(config, store -> store.serializer(serializer));
  }

  /**
   * The same for a store with {@linkplain EventStoreBuilder#encryption encryption}, or at another
   * {@linkplain EventStoreBuilder#config path}.
   *
   * @param setup configures the builder as the service does, without starting it
   */
  public static CompletionStage<SerializerCheck> run(
      Config config, Consumer<EventStoreBuilder> setup) {
    return Stages.unwrapped(
        SerializerScan.run(
                requireNonNull(config, "config"),
                requireNonNull(setup, "setup"),
                LoggerFactory.getLogger(SerializerCheck.class))
            .thenApply(SerializerCheck::of));
  }

  private static SerializerCheck of(SerializerScan.Result scan) {
    List<Finding> findings = new ArrayList<>();
    scan.unreadable()
        .forEach((one, count) ->
            findings.add(
                new Finding(
                    one.type(),
                    one.schemaVersion(),
                    one.lacksClass(),
                    count,
                    one.streamId(),
                    one.version(),
                    one.reason())));
    return new SerializerCheck(scan.events(), scan.skipped(), findings);
  }

  /** Throws an {@link IllegalStateException} that lists the findings, if there are any. */
  public void orThrow() {
    if (!findings.isEmpty()) {
      throw new IllegalStateException(
          findings.stream()
              .map(Finding::toString)
              .collect(
                  Collectors.joining("\n", "this build cannot read all stored events:\n", "")));
    }
  }
}
