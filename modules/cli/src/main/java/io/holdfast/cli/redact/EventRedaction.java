// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.Reads;
import io.holdfast.cli.common.WritingNode;
import io.holdfast.cli.keyspace.RawRows;
import io.holdfast.internal.cassandra.events.EventRewrite;
import io.holdfast.internal.cassandra.events.EventRow;
import io.holdfast.internal.cassandra.events.EventRow.ActorEvent;
import io.holdfast.internal.cassandra.events.EventRow.StreamEvent;
import io.holdfast.internal.cassandra.events.EventRows;
import io.holdfast.internal.cassandra.events.EventsTable;
import io.holdfast.internal.cassandra.events.Partitions;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.memory.RecentEntries;
import io.holdfast.internal.serialization.EncryptedForms;
import io.holdfast.internal.serialization.SerializedObject;
import io.holdfast.internal.serialization.StoredKey;
import io.holdfast.internal.serialization.SubjectPayloads;
import io.holdfast.serialization.EventData;
import io.holdfast.serialization.SerializedPayload;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Plans and makes the changes of events. Thread-safe. */
final class EventRedaction {
  private final Reads reads;
  private final RawRows rows;
  private final Secret secret;
  private final @Nullable Replacement replacement;
  private final Plan plan;
  private final Map<String, Boolean> erased =
      Collections.synchronizedMap(new RecentEntries<>(10_000));
  private final Set<String> streams = ConcurrentHashMap.newKeySet();

  EventRedaction(Reads reads, Secret secret, @Nullable Replacement replacement, Plan plan) {
    this.reads = reads;
    this.rows = new RawRows(reads.keyspace());
    this.secret = secret;
    this.replacement = replacement;
    this.plan = plan;
  }

  /** The streams in which events change. */
  Set<String> streams() {
    return streams;
  }

  /** Checks the event that the operator has named, if any. */
  void checkNamed() {
    if (replacement == null) {
      return;
    }
    String id = replacement.streamId();
    Row row = read(id, replacement.version()).orElse(null);
    EventRow event = row == null ? null : EventRows.read(id, row).orElse(null);
    if (row == null || event == null) {
      throw new IllegalArgumentException(
          "Stream '%s' has no event %s. `holdfast stream show` lists its versions."
              .formatted(id, replacement.version()));
    } else if (event.content() instanceof ActorEvent) {
      throw new IllegalArgumentException(
          "'%s' is a persistent actor, whose snapshots cannot simply be deleted. Use --secret-file without --stream."
              .formatted(id));
    }
    planFor(row, event);
  }

  /** Checks a row of {@link EventsTable#SCAN_RANGE}. */
  void check(Row row) {
    String id = requireNonNull(row.getString("persistence_id"));
    Optional<EventRow> stored;
    try {
      stored = EventRows.read(id, row);
    } catch (StorageException damaged) {
      if (secret.isIn(row)) { // New checksums would hide the damage.
        plan.leave(
            "event %s of '%s'".formatted(EventRows.sequenceNr(row), id),
            "it is damaged; run `nodetool repair -full`, and then `holdfast verify`");
      }
      return;
    }
    stored
        .flatMap(EventRedaction::payload)
        .filter(payload -> secret.isGiven() && isEncrypted(payload) && !isErased(payload))
        .ifPresent(payload -> plan.countEncrypted());
    stored
        .filter(event -> hasSecret(event) || EventRewrite.isUnfinished(row))
        .ifPresent(event -> planFor(row, event));
  }

  private void planFor(Row row, EventRow event) {
    String id = event.persistenceId();
    long version = event.sequenceNr();
    String place = "event %s of '%s' (%s)".formatted(version, id, event.type());
    EventRow clean = cleaned(event);
    if (!clean.equals(event) || EventRewrite.isUnfinished(row)) {
      streams.add(id);
      plan.change(Plan.Kind.STREAM, "stream '%s'".formatted(id), node -> removeDerived(node, id));
      plan.change(Plan.Kind.EVENT, place, node -> rewrite(node, id, version));
    }
    if (isInNames(clean)) {
      plan.leave(place, "ids, types and tags cannot be changed; truncate or delete the stream");
    } else if (payload(clean).filter(this::hasSecretInCiphertext).isPresent()) {
      plan.leave(
          place,
          "its redacted form has the secret, and its encrypted payload cannot be changed; replace the event with --stream and --at, or run `holdfast erase` for its subject and then use --binary");
    } else if (hasSecret(clean)) {
      plan.leave(
          place,
          "it is encoded, or not in a string value of JSON; use --binary, or --stream and --at");
    }
  }

  private static Optional<SerializedPayload> payload(EventRow event) {
    return event.content() instanceof StreamEvent stream
        ? Optional.of(stream.data().payload())
        : Optional.empty();
  }

  /** The content type names all layers, so this also finds encryption within compression. */
  private static boolean isEncrypted(SerializedPayload payload) {
    return Stream.of(EncryptedForms.AES_SIV, EncryptedForms.AES_GCM)
        .anyMatch(payload.contentType()::contains);
  }

  /**
   * A redacted form is derived from the encrypted payload. While that can be decrypted, a change of
   * the form would only hide the secret from this command.
   */
  private boolean hasSecretInCiphertext(SerializedPayload payload) {
    return isEncrypted(payload) && secret.isIn(payload.bytes()) && !isErased(payload);
  }

  private boolean isErased(SerializedPayload payload) {
    String subject = SubjectPayloads.subjectOf(payload);
    if (subject == null) {
      return false;
    }
    Boolean isErased = erased.get(subject);
    if (isErased == null) {
      isErased =
          reads
              .get(keyspace -> keyspace.readSubjectKey(subject))
              .filter(StoredKey::isErased)
              .isPresent();
      erased.put(subject, isErased);
    }
    return isErased;
  }

  private boolean isInNames(EventRow event) {
    return secret.isIn(event.persistenceId())
        || secret.isIn(event.type())
        || event.tags().stream().anyMatch(secret::isIn)
        || (event.content() instanceof StreamEvent stream && secret.isIn(stream.data().id()));
  }

  private boolean hasSecret(EventRow event) {
    if (isInNames(event) || secret.isIn(event.metadata())) {
      return true;
    } else if (event.content() instanceof ActorEvent actor) {
      return secret.isIn(actor.event());
    }
    EventData data = ((StreamEvent) event.content()).data();
    return secret.isIn(data.payload().bytes())
        || secret.isIn(data.payload().contentType())
        || secret.isIn(ByteString.fromString(requireNonNullElse(data.metadata(), "")));
  }

  private EventRow cleaned(EventRow event) {
    EventRow.Content content =
        event.content() instanceof StreamEvent stream
            ? new StreamEvent(cleaned(event, stream.data()), stream.transaction())
            : new ActorEvent(secret.removeFrom(((ActorEvent) event.content()).event()));
    SerializedObject metadata = event.metadata();
    return new EventRow(
        event.persistenceId(),
        event.sequenceNr(),
        event.timestampMillis(),
        event.writerUuid(),
        event.manifest(),
        event.tags(),
        content,
        metadata == null ? null : secret.removeFrom(metadata));
  }

  private EventData cleaned(EventRow event, EventData stored) {
    EventData data =
        replacement != null && replacement.isFor(event.persistenceId(), event.sequenceNr())
            ? replacement.applyTo(stored)
            : stored;
    String metadata = data.metadata();
    return new EventData(
        data.id(),
        data.type(),
        hasSecretInCiphertext(data.payload())
            ? data.payload()
            : new SerializedPayload(
                data.payload().contentType(), secret.removeFrom(data.payload().bytes())),
        metadata == null ? null : secret.removeFrom(ByteString.fromString(metadata)).utf8String(),
        data.tags());
  }

  /** Both removals also hide rows that arrive later, or that only one replica has. */
  private static void removeDerived(WritingNode node, String id) {
    long last = node.change(() -> node.writer().recover(id)).highestSequenceNr();
    node.change(() -> node.storage().removeCopies(id, last));
    node.change(
        () -> node.storage().with(tables -> tables.streamSnapshots().deleteEndingBy(id, last)));
  }

  /** The takeover settles the event, or deletes it if it is a leftover of a crash. */
  private void rewrite(WritingNode node, String id, long version) {
    long last = node.change(() -> node.writer().recover(id)).highestSequenceNr();
    Row stored = version > last ? null : read(id, version).orElse(null);
    if (stored == null) {
      return;
    }
    EventRow before = EventRows.read(id, stored).orElseThrow();
    EventRow clean = cleaned(before);
    long epoch = reads.owner(id).orElseThrow().epoch();
    for (BoundStatement write :
        EventRewrite.writes(rows.prepare(EventRewrite.STATEMENT), stored, before, clean, epoch)) {
      Answers.get(node.writer().confirm(id)); // Fails if another run has taken the lock over.
      node.change(() -> rows.write(write));
    }
    if (!read(id, version).flatMap(row -> EventRows.read(id, row)).equals(Optional.of(clean))) {
      throw new DamageException(id, "a later write, probably one made by hand, hides the change");
    }
  }

  private Optional<Row> read(String id, long version) {
    Partitions partitions = reads.keyspace().partitions();
    return Stream.of(partitions.highestOf(version), partitions.lowestOf(version))
        .flatMap(partition ->
            reads
                .get(keyspace ->
                    rows.scan(EventsTable.SCAN_PARTITION, id, partition, version, version).all())
                .stream())
        .findFirst();
  }
}
