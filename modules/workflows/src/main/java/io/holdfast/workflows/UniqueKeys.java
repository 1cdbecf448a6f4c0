// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Commands;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.workflows.common.Requirements;
import io.holdfast.workflows.WorkflowEvent.UniqueKeyClaimed;
import io.holdfast.workflows.WorkflowEvent.UniqueKeyReleased;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Keys of one kind, such as email addresses, each of which has at most one owner. A key is claimed,
 * changed or released in one transaction with a command to its owner. Thread-safe.
 *
 * <pre>{@code
 * accounts.command("17", new Register(email)).and(emails.claim(email, "17")).commit();
 * }</pre>
 *
 * <p>Each key has the stream {@code NAME.key|HASH}. The hash is an HMAC-SHA256 with a secret, so
 * the key itself is never stored, and cannot be guessed without the secret. The ids of owners are
 * stored in plaintext. The methods throw an {@link IllegalArgumentException} if a key is empty
 * after normalization.
 */
public final class UniqueKeys {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int MIN_SECRET_LENGTH = 16;

  /**
   * Detects a wrong secret: {@link #open} claims this stream, with a hash that depends on the
   * secret as its owner. The claim of a node with another secret is refused.
   */
  private static final String SECRET_STREAM = "secret";

  private enum Kind {
    CLAIM,
    KEEP,
    RELEASE
  }

  private record Change(String owner, Kind kind) {}

  private final String name;
  private final SecretKeySpec secret;
  private final UnaryOperator<String> normalize;
  private final CommandService<Change, Optional<String>, WorkflowEvent> service;

  private UniqueKeys(
      EventStore store, String name, String secret, UnaryOperator<String> normalize) {
    this.name = name;
    this.secret = new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM);
    this.normalize = normalize;
    this.service =
        CommandService.of(store.streams(name + ".key", WorkflowEvent.class), new Ownership(name));
  }

  /**
   * Opens the keys of one kind. The first call for a name stores a hash of the secret. A node with
   * a different secret therefore cannot give a key to a second owner: it cannot open the keys.
   *
   * @param store the store of the owners' command services
   * @param name 1–100 characters without a {@code |}
   * @param secret at least 16 random characters, the same on all nodes and never changed
   * @param normalize returns the same string for keys that count as the same, for example in lower
   *     case. A pure function, which must not change for keys that are claimed
   * @return fails with {@link RejectedException} if the keys were opened with another secret, and
   *     otherwise like an append
   * @throws IllegalArgumentException if the name or the secret is out of range, or if the store's
   *     serializer does not know {@link WorkflowEvent}
   */
  public static CompletionStage<UniqueKeys> open(
      EventStore store, String name, String secret, UnaryOperator<String> normalize) {
    Requirements.knowsWorkflowEvents(requireNonNull(store, "store"));
    Requirements.name("the name of unique keys", name);
    if (requireNonNull(secret, "secret").length() < MIN_SECRET_LENGTH) {
      throw new IllegalArgumentException(
          "the secret of the unique keys '%s' has %s characters, but needs at least %s; make one with `openssl rand -base64 32`"
              .formatted(name, secret.length(), MIN_SECRET_LENGTH));
    }
    UniqueKeys keys = new UniqueKeys(store, name, secret, requireNonNull(normalize, "normalize"));
    CompletableFuture<UniqueKeys> opened = new CompletableFuture<>();
    keys.service
        .handle(SECRET_STREAM, new Change(keys.hash(""), Kind.CLAIM))
        .whenComplete((decided, failure) -> {
          if (failure == null) {
            opened.complete(keys);
          } else {
            opened.completeExceptionally(
                failure instanceof UniqueKeyException ? keys.otherSecret() : failure);
          }
        });
    return opened;
  }

  private RejectedException otherSecret() {
    return new RejectedException(
        name + ".key|" + SECRET_STREAM,
        "the unique keys '%s' were first opened with another secret; use that one, because claimed keys cannot be found without it"
            .formatted(name));
  }

  /**
   * Gives a key to an owner. It is refused with a {@link UniqueKeyException} if the key has another
   * owner. If this owner has it already, nothing changes.
   */
  public Commands claim(String key, String owner) {
    return service.command(idOf(key), new Change(requireNonNull(owner, "owner"), Kind.CLAIM));
  }

  /** Frees a key. It is refused with a {@link UniqueKeyException} unless this owner has it. */
  public Commands release(String key, String owner) {
    return service.command(idOf(key), new Change(requireNonNull(owner, "owner"), Kind.RELEASE));
  }

  /**
   * Releases one key and claims another. Of two changes from the same key, only one succeeds, so
   * the owner never ends up with both new keys.
   */
  public Commands change(String formerKey, String newKey, String owner) {
    return idOf(formerKey).equals(idOf(newKey))
        ? service.command(idOf(newKey), new Change(requireNonNull(owner, "owner"), Kind.KEEP))
        : release(formerKey, owner).and(claim(newKey, owner));
  }

  /** The owner of a key, after all changes that were acknowledged before the call. */
  public CompletionStage<Optional<String>> ownerOf(String key) {
    CompletableFuture<Optional<String>> owner = new CompletableFuture<>();
    service
        .load(idOf(key))
        .whenComplete((loaded, failure) -> {
          if (failure == null) {
            owner.complete(loaded.state());
          } else {
            owner.completeExceptionally(failure);
          }
        });
    return owner;
  }

  private String idOf(String key) {
    String normal =
        requireNonNull(normalize.apply(requireNonNull(key, "key")), "normalize returned null");
    if (normal.isEmpty()) {
      throw new IllegalArgumentException(
          "a key of '%s' is empty after its normalization, but needs a character; claim no key for an owner that has none"
              .formatted(name));
    }
    return hash(normal);
  }

  /** Hashes the UTF-16 units, because UTF-8 would make different broken strings equal. */
  private String hash(String key) {
    String text = name + "|" + key;
    ByteBuffer units = ByteBuffer.allocate(Character.BYTES * text.length());
    units.asCharBuffer().put(text);
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(secret);
      return HexFormat.of().formatHex(mac.doFinal(units.array()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + ALGORITHM, e);
    }
  }

  /** The state of a key is its owner. */
  private record Ownership(String name)
      implements StreamDecider<Change, Optional<String>, WorkflowEvent> {
    @Override
    public Optional<String> initialState() {
      return Optional.empty();
    }

    @Override
    public StatePolicy<Optional<String>> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<WorkflowEvent> decide(Change change, Optional<String> owner) {
      if (owner.equals(Optional.of(change.owner()))) {
        return change.kind() == Kind.RELEASE ? List.of(new UniqueKeyReleased()) : List.of();
      } else if (change.kind() == Kind.CLAIM && owner.isEmpty()) {
        return List.of(new UniqueKeyClaimed(change.owner()));
      }
      throw new UniqueKeyException(
          change.kind() == Kind.CLAIM
              ? "this key of '%s' is taken".formatted(name)
              : "'%s' does not have this key of '%s'".formatted(change.owner(), name),
          owner);
    }

    @Override
    public Optional<String> evolve(Optional<String> owner, WorkflowEvent event) {
      return event instanceof UniqueKeyClaimed claimed
          ? Optional.of(claimed.owner())
          : Optional.empty();
    }

    /** Each event restates the owner. */
    @Override
    public Optional<String> stateAfterDeletion(long firstVersion) {
      return initialState();
    }

    /** A key is free after its release, and after the erasure of its owner. */
    @Override
    public Optional<String> evolveErased(Optional<String> owner, String type) {
      return Optional.empty();
    }
  }
}
