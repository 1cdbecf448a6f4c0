// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.workflows.queue;

import static io.holdfast.internal.workflows.common.WarningSummary.LOG;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.ReadConsistency;
import io.holdfast.eventstore.StreamDomainEvent;
import io.holdfast.eventstore.StreamInfo;
import io.holdfast.eventstore.StreamSnapshot;
import io.holdfast.internal.workflows.common.Lanes;
import io.holdfast.internal.workflows.common.Loop;
import io.holdfast.internal.workflows.common.Memos;
import io.holdfast.internal.workflows.common.StageFailures;
import io.holdfast.internal.workflows.process.Routing;
import io.holdfast.internal.workflows.progress.Offer;
import io.holdfast.serialization.EventSerializer;
import io.holdfast.serialization.SerializedPayload;
import io.holdfast.serialization.TypedPayload;
import io.holdfast.workflows.WorkflowEvent.ProcessInputIgnored;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the payload of each waiting event until its step, in case the application deletes the
 * event. A copy is a snapshot of the process, so no subscription gets it. Thread-safe.
 *
 * <p>The copy is encrypted for the event's subject. A second snapshot has the redacted form, as a
 * string, which the store does not encrypt. Without such a form it is empty, and only tells an
 * erased copy from a lost one.
 *
 * <p>A store deletes a snapshot when one with a higher schema version is saved, so an empty marker
 * replaces the copy. The marker also has a higher version, and so hides a copy that arrives late.
 */
public final class InputCopies {
  private static final String PREFIX = "input-";
  private static final String REDACTED = ".redacted";
  private static final int COPY_SCHEMA = 1;
  private static final int MARKER_SCHEMA = 2;
  private static final int PARALLEL_CALLS = 32;

  /**
   * @param isPersonal whether the text of a failure must not quote the payload
   */
  record Copy(Object payload, boolean isPersonal) {}

  private final Routing routing;
  private final EventStore store;
  private final Lanes calls;

  public InputCopies(Routing routing, Executor executor) {
    this.routing = routing;
    this.store = routing.processes().store();
    this.calls = new Lanes(PARALLEL_CALLS, executor);
  }

  private CompletionStage<StreamInfo> streamOf(String processId) {
    return store.getStreamInfo(routing.processes().streamId(processId), ReadConsistency.OWNER);
  }

  /** Fails only in an outage. An event that cannot be copied, such as a huge one, waits without. */
  public CompletionStage<Void> save(String processId, List<StreamDomainEvent<?>> events) {
    return streamOf(processId)
        .thenCompose(process ->
            Loop.together(
                events,
                event ->
                    CompletableFuture.allOf(
                        unlessRefused(processId, () -> saveWhole(process, event)),
                        unlessRefused(processId, () -> saveRedacted(process, event)))));
  }

  private CompletableFuture<Void> unlessRefused(
      String processId, Supplier<CompletionStage<Void>> save) {
    return StageFailures.caught(save)
        .exceptionallyCompose(failure -> {
          if (StageFailures.isOutage(failure)) {
            return failedFuture(failure);
          }
          LOG.debug("An event that waits for process '{}' has no copy", processId, failure);
          return completedFuture(null);
        });
  }

  private CompletionStage<Void> saveWhole(StreamInfo process, StreamDomainEvent<?> event) {
    String name = PREFIX + Offer.idOf(event);
    long version = process.firstVersion();
    return put(process, name, COPY_SCHEMA, version, event.payload(), event.subject())
        .thenCompose(_ ->
            event.subject() == null || redactedForm(event).isPresent()
                ? completedFuture(null)
                : put(
                    process,
                    name + REDACTED,
                    COPY_SCHEMA,
                    version,
                    new ProcessInputIgnored(),
                    /* subject= */ null));
  }

  private Optional<SerializedPayload> redactedForm(StreamDomainEvent<?> event) {
    if (event.subject() == null) {
      return Optional.empty();
    }
    return event.isRedacted()
        ? Optional.of(serializer().serialize(event.type(), event.payload()))
        : store.subjects().redactedForm(event.type(), event.payload());
  }

  private CompletionStage<Void> saveRedacted(StreamInfo process, StreamDomainEvent<?> event) {
    Optional<SerializedPayload> form = redactedForm(event);

    if (form.isEmpty()) {
      return completedFuture(null);
    }
    String bytes = form.get().bytes().decodeString(StandardCharsets.ISO_8859_1);
    Object state = Memos.asState(String.join("\n", event.type(), form.get().contentType(), bytes));
    String name = PREFIX + Offer.idOf(event) + REDACTED;
    return put(process, name, COPY_SCHEMA, process.firstVersion(), state, /* subject= */ null);
  }

  private EventSerializer serializer() {
    return store
        .serializer()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "%s does not tell its serializer; let it forward serializer()"
                    .formatted(store.getClass().getName())));
  }

  private CompletionStage<Void> put(
      StreamInfo process,
      String name,
      int schema,
      long version,
      Object state,
      @Nullable String subject) {
    var snapshot =
        new StreamSnapshot<>(
            process.streamId(), name, schema, process.firstVersion(), version, state, subject);
    return calls.run("", () -> store.saveSnapshot(snapshot));
  }

  /** The payload, or else its redacted form. */
  CompletionStage<Optional<Copy>> read(String processId, InputNote note) {
    String name = PREFIX + note.inputId();
    return streamOf(processId)
        .thenCompose(process ->
            calls.run(
                "",
                () ->
                    store
                        .readSnapshot(process, name, COPY_SCHEMA)
                        .thenCompose(whole ->
                            whole.isPresent()
                                ? completedFuture(
                                    whole.map(it -> new Copy(it.state(), it.subject() != null)))
                                : readRedacted(process, name + REDACTED))));
  }

  /** For an event of which {@link #read} finds nothing: whether an erasure is the cause. */
  CompletionStage<Boolean> isErased(String processId, InputNote note) {
    return streamOf(processId)
        .thenCompose(
            process -> store.readSnapshot(process, PREFIX + note.inputId() + REDACTED, COPY_SCHEMA))
        .thenApply(Optional::isPresent);
  }

  private CompletionStage<Optional<Copy>> readRedacted(StreamInfo process, String name) {
    return store
        .readSnapshot(process, name, COPY_SCHEMA)
        .thenApply(saved -> saved.flatMap(Memos::contentOf).flatMap(this::decode));
  }

  /** Empty if an upcaster drops or splits it, as for any snapshot. */
  private Optional<Copy> decode(String content) {
    String[] fields = content.split("\n", 3);
    ByteString bytes = ByteString.fromArray(fields[2].getBytes(StandardCharsets.ISO_8859_1));
    List<TypedPayload> parts =
        serializer().deserialize(fields[0], new SerializedPayload(fields[1], bytes));
    return parts.size() == 1
        ? Optional.of(new Copy(parts.get(0).payload(), /* isPersonal= */ false))
        : Optional.empty();
  }

  /**
   * Deletes the copies of some events.
   *
   * @param noted events of the process that have an {@link InputNote}, and no longer wait
   */
  CompletionStage<Void> delete(String processId, List<StreamDomainEvent<?>> noted) {
    return streamOf(processId)
        .thenCompose(process ->
            Loop.together(
                noted.stream().filter(it -> it.version() >= process.firstVersion()).toList(),
                it -> delete(process, InputNote.in(it).orElseThrow(), it.version())));
  }

  private CompletionStage<Void> delete(StreamInfo process, InputNote note, long version) {
    String name = PREFIX + note.inputId();
    return Loop.together(
        note.isPersonal() ? List.of(name, name + REDACTED) : List.of(name),
        it ->
            put(
                process,
                it,
                MARKER_SCHEMA,
                version,
                new ProcessInputIgnored(),
                /* subject= */ null));
  }
}
