// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.lock;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import io.holdfast.internal.lock.StoreLock.Registration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * One run of a command beside a node that starts and writes. Before each request of the command,
 * the node may make any number of its own, and the command may die. One registration of the node
 * may fail. A withdrawal may once find no schema version, as on a Cassandra node that lags.
 *
 * <p>Each row has one copy, because the command's requests overlap the node's quorum. An append is
 * reduced to its admission, its rows and its fence read. {@code StoreLockTest} of the tool tests
 * the real writer, and two data centres.
 */
final class LockWorld {
  enum Command {
    SWITCH,
    RESTORE,
    MIGRATE,
    /** The commands of a restore, with one that the operator runs in between. */
    RETURN
  }

  enum Write {
    APPEND,
    CONDITIONAL,
    BID
  }

  /** A planted bug. */
  enum Bug {
    NONE,
    REGISTERS_AFTER_READING_THE_LOCK,
    READS_WRITERS_BEFORE_LOCKING,
    SENDS_NO_NOTICE,
    KEEPS_THE_GENERATION,
    READS_SETTINGS_BEFORE_THE_LOCK,
    RESTORE_DROPS_THE_NOTICES,
    OVERLOOKS_OTHER_QUORUMS,
    NEVER_UNLOCKS,
    TAKES_AN_UNKNOWN_VERSION_FOR_ZERO,
    OVERLOOKS_A_PENDING_RAISE,
    PREPARATION_UNLOCKS,
    ANOTHER_COMMAND_BECOMES_THE_HOLDER,
    HIDES_THE_CUT
  }

  /** Decides how a run goes on. */
  interface Choices {
    /** A number below the bound. May end the run if another one has been in this state. */
    int choose(int bound, Supplier<String> state);
  }

  private static final int OLD_VERSION = 10;

  private final Command command;
  private final Write write;
  private final Bug bug;
  private final Choices choices;

  // All that the command and the node have seen, which determines their own states.
  private final List<Object> seenByCommand = new ArrayList<>();
  private final List<Object> seenByNode = new ArrayList<>();

  private final List<Runnable> inFlight = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Set<Registration> registrations = new LinkedHashSet<>();
  private final Set<UUID> notices = new HashSet<>();
  private LockState state = LockState.NEVER_LOCKED;
  private long ids;

  /** What a switch or a restore changes, and a node reads at its start. */
  private int settings;

  private boolean hasTables = true;
  private boolean isExclusive;
  private boolean isHalfCut;
  private int schemaVersion = OLD_VERSION;

  /** Whether Cassandra may still complete the write that raises the version. */
  private boolean isRaising;

  private boolean mayDie = true;
  private boolean mayFail = true;
  private int acknowledged;

  LockWorld(Command command, Write write, Bug bug, Choices choices) {
    this.command = command;
    this.write = write;
    this.bug = bug;
    this.choices = choices;
  }

  /** Returns the violations. */
  List<String> run() {
    new Node(OLD_VERSION).start();
    try {
      runCommand();
    } catch (CancellationException died) {
      if (command == Command.RETURN) {
        if (choose("withdraw", 2) == 1 || !tryToWithdraw()) {
          runCommand();
        }
      } else if (hasTables && choose("withdraw", 2) == 0) {
        isExclusive = false;
        seen("withdraws");
        withdraw(command == Command.MIGRATE && seen(choose("lags", 2)) == 1 ? 0 : schemaVersion);
        decideRaise(true);
      } else {
        runCommand();
      }
    }
    finishRequests();

    mayFail = false;
    acknowledged = 0;
    new Node(schemaVersion).start();
    finishRequests();
    if (acknowledged < 2) {
      violations.add("a new node makes no progress");
    }
    return violations;
  }

  private void runCommand() {
    StoreLock lock = new StoreLock(new CommandStorage(), "shop");
    if (command == Command.MIGRATE) {
      lock.requireSchemaVersion(OLD_VERSION + 1);
      pause();
      isRaising = true;
      pause();
      decideRaise(true);
      pause();
      return;
    }
    if (command == Command.RETURN) {
      restore(lock);
      return;
    }
    UUID generation = newId();
    lock.lock("command", generation);
    isExclusive = true;
    pause();
    if (command == Command.RESTORE) {
      hasTables = false;
      notices.clear();
      if (bug != Bug.RESTORE_DROPS_THE_NOTICES) {
        lock.stopWriters();
      }
      hasTables = true;
    }
    settings++;
    pause();
    isExclusive = false;
    if (bug != Bug.NEVER_UNLOCKS) {
      lock.pass(generation, null);
    }
  }

  /** After a death, the operator begins anew. */
  private void restore(StoreLock lock) {
    UUID preparing = newId();
    lock.lock(Holder.PREPARE, preparing);
    isExclusive = true;
    isHalfCut = false;
    lock.pass(preparing, bug == Bug.PREPARATION_UNLOCKS ? null : Holder.RETURNING);

    UUID repairing = newId();
    LockState before = lock.lock("repair", repairing);
    if (!before.awaitsReturn() || !state.awaitsReturn()) {
      lock.pass(repairing, null);
    }

    UUID returning = newId();
    lock.lock(Holder.RETURN, returning);
    if (bug != Bug.HIDES_THE_CUT) {
      lock.pass(returning, Holder.cutAt(Instant.EPOCH));
    }
    isHalfCut = true;
    settings++;
    pause();
    isHalfCut = false;
    lock.pass(returning, Holder.RETURNING);
    isExclusive = false;
    lock.pass(returning, null);
  }

  /** An operator may give up a restore, but not in the middle of its cut. */
  private boolean tryToWithdraw() {
    isExclusive = isHalfCut;
    seen("withdraws");
    try {
      new StoreLock(new CommandStorage(), "shop").withdraw(schemaVersion);
      return true;
    } catch (IllegalArgumentException refused) {
      return false;
    }
  }

  /** After a refusal, the operator runs the command again. */
  private void withdraw(int readVersion) {
    try {
      new StoreLock(new CommandStorage(), "shop").withdraw(seen(readVersion));
    } catch (IllegalArgumentException refused) {
      withdraw(schemaVersion);
    }
  }

  private void decideRaise(boolean isApplied) {
    if (isRaising && isApplied) {
      schemaVersion = OLD_VERSION + 1;
    }
    isRaising = false;
  }

  private int choose(String question, int bound) {
    return choices.choose(
        bound,
        () ->
            List.of(question, seenByCommand, seenByNode, state, registrations, notices, violations)
                + "/"
                + List.of(inFlight.size(), ids, settings, hasTables, isExclusive, mayDie, mayFail)
                + List.of(schemaVersion, isRaising, isHalfCut));
  }

  private <T> T seen(T answer) {
    seenByCommand.add(answer);
    return answer;
  }

  private void pause() {
    seen("request");
    while (true) {
      int next = choose("next", inFlight.size() + (mayDie ? 2 : 1));
      if (next == 0) {
        return;
      } else if (next > inFlight.size()) {
        mayDie = false;
        seenByCommand.clear();
        throw new CancellationException();
      }
      inFlight.remove(next - 1).run();
    }
  }

  private void finishRequests() {
    while (!inFlight.isEmpty()) {
      inFlight.remove(0).run();
    }
  }

  private UUID newId() {
    return new UUID(1, ++ids);
  }

  private <T> CompletionStage<T> request(Supplier<T> effect) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    inFlight.add(() -> {
      try {
        T result = effect.get();
        seenByNode.add(String.valueOf(result));
        answer.complete(result);
      } catch (StorageException e) {
        seenByNode.add(e.getMessage());
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  private final class CommandStorage implements StoreLock.Storage {
    private final List<Registration> early = List.copyOf(registrations);

    @Override
    public LockState readLock() {
      pause();
      return seen(state);
    }

    @Override
    public boolean replace(LockState expected, LockState next) {
      pause();
      if (!state.equals(expected)) {
        return false;
      }
      state =
          bug == Bug.KEEPS_THE_GENERATION && next.holder() == null
              ? new LockState(null, null, next.minSchemaVersion())
              : next;
      if (bug == Bug.ANOTHER_COMMAND_BECOMES_THE_HOLDER
          && expected.awaitsReturn()
          && !Objects.equals(expected.generation(), next.generation())) {
        state = new LockState(next.generation(), Holder.of("repair"), next.minSchemaVersion());
      }
      return true;
    }

    @Override
    public List<Registration> readRegistrations() {
      pause();
      return seen(bug == Bug.READS_WRITERS_BEFORE_LOCKING ? early : List.copyOf(registrations));
    }

    @Override
    public void stop(UUID writer) {
      pause();
      if (bug != Bug.SENDS_NO_NOTICE) {
        notices.add(writer);
      }
    }

    @Override
    public boolean confirmSchemaVersion(int version) {
      pause();
      if (version == 0) {
        return bug == Bug.TAKES_AN_UNKNOWN_VERSION_FOR_ZERO;
      } else if (isRaising && bug != Bug.OVERLOOKS_A_PENDING_RAISE) {
        decideRaise(choose("raise", 2) == 1);
      }
      return seen(version == schemaVersion);
    }
  }

  /** Starts, and writes twice. A writer that finds a notice is replaced. */
  private final class Node implements NodeAdmission.Storage {
    private final int version;
    private UUID writer = newId();
    private int seenSettings;

    Node(int version) {
      this.version = version;
    }

    void start() {
      CompletionStage<LockState> found =
          bug == Bug.READS_SETTINGS_BEFORE_THE_LOCK
              ? readSettings().thenCompose(read -> readLock())
              : readLock().thenCompose(lock -> readSettings().thenApply(read -> lock));
      found.thenAccept(lock -> {
        if (lock.refusalOfStart("shop", version, null).isEmpty()) {
          NodeAdmission node = new NodeAdmission(this, "shop", version, lock, reason -> {});
          write(node).thenCompose(first -> write(node));
        }
      });
    }

    private CompletionStage<Integer> readSettings() {
      return request(() -> seenSettings = settings);
    }

    private CompletionStage<Void> write(NodeAdmission node) {
      CompletionStage<Boolean> wasAllowed =
          switch (write) {
            case APPEND ->
                node.admit(writer).thenCompose(admitted -> store()).thenCompose(this::passFence);
            case CONDITIONAL -> node.guard(this::store);
            case BID -> node.guardBid(this::store);
          };
      return wasAllowed.handle((allowed, failure) -> {
        if (failure == null) {
          acknowledged++;
          if (!allowed) {
            violations.add("a write of a node that is shut out was acknowledged");
          }
        }
        return null;
      });
    }

    /** Returns whether the node was entitled to this write. */
    private CompletionStage<Boolean> store() {
      return request(() -> {
        if (!hasTables) {
          throw new StorageException("no such table", Effect.NONE);
        }
        return !isExclusive && seenSettings == settings && version >= schemaVersion;
      });
    }

    private CompletionStage<Boolean> passFence(boolean allowed) {
      return request(() -> {
        if (!hasTables) {
          throw new StorageException("no such table", Effect.UNKNOWN);
        } else if (notices.contains(writer)) {
          writer = newId();
          throw new StorageException("notice", Effect.UNKNOWN);
        }
        return allowed;
      });
    }

    @Override
    public CompletionStage<LockState> readLock() {
      return request(() -> state);
    }

    @Override
    public CompletionStage<Void> register(UUID registering) {
      CompletionStage<Void> stored =
          request(() -> {
            if (mayFail && choose("fail", 2) == 1) {
              mayFail = false;
              throw new StorageException("timeout", Effect.UNKNOWN);
            }
            registrations.add(new Registration(registering, version));
            return null;
          });
      return bug == Bug.REGISTERS_AFTER_READING_THE_LOCK ? completedFuture(null) : stored;
    }

    @Override
    public boolean hasOtherQuorums() {
      return bug != Bug.OVERLOOKS_OTHER_QUORUMS;
    }
  }
}
