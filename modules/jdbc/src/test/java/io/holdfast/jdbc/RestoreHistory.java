// SPDX-License-Identifier: Apache-2.0
package io.holdfast.jdbc;

import io.holdfast.internal.subscription.handler.LedgerStore.OutageException;
import io.holdfast.jdbc.RestoreRule.Tables;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** One history of {@link RestoreSimulationTest}. It is also the database that the nodes ask. */
final class RestoreHistory implements RestoreRule.Evidence {
  enum Rule {
    /** No node uses the tables while a restore runs. */
    WAITS_FOR_RESTORE,
    /** A node uses them unless a restore runs, or has ended and awaits its resume. */
    GOES_ON
  }

  /** Each falsifies one answer on which the rule relies. */
  enum PlantedBug {
    TAKES_KEYS_FOR_THE_END(Rule.WAITS_FOR_RESTORE),
    STORES_NO_STAMP(Rule.WAITS_FOR_RESTORE),
    STORES_STAMP_IN_ONE_TABLE(Rule.WAITS_FOR_RESTORE),
    HAS_NO_FIRST_TABLE(Rule.WAITS_FOR_RESTORE),
    TAKES_PAUSE_FOR_RESUME(Rule.WAITS_FOR_RESTORE),
    IGNORES_KEYS(Rule.WAITS_FOR_RESTORE),
    IGNORES_SERVER(Rule.GOES_ON),
    IGNORES_START_OF_SERVER(Rule.GOES_ON),
    MISSES_RESUME(Rule.GOES_ON);

    final Rule breaks;

    PlantedBug(Rule breaks) {
      this.breaks = breaks;
    }
  }

  /** In the order of a dump. The application has the second and the last one. */
  private static final List<String> INNODB_TABLES =
      List.of("0_holdfast", "accounts", "holdfast_offsets", "holdfast_streams", "users");

  private final SplittableRandom random;
  private final Optional<PlantedBug> bug;
  private final boolean isPostgres;
  private final RestoreRule[] nodes = new RestoreRule[3];
  private final Map<String, Long> created = new HashMap<>();

  /** The remaining statements of the restore that runs. */
  private final Deque<Runnable> script = new ArrayDeque<>();

  private long time = 1;
  private long server = 1;
  private long serverStart;
  private Map<String, Long> stored = Map.of();
  private Map<String, Long> shared = Map.of();
  private Map<String, Long> dumped = Map.of();
  private boolean hasKeys = true;
  private boolean hasTool;
  private boolean awaitsResume;
  private boolean isCalm;
  private boolean isPaused;
  private long pauseStamp;
  private Optional<Rule> broken = Optional.empty();

  RestoreHistory(long seed, Optional<PlantedBug> bug) {
    this.random = new SplittableRandom(seed);
    this.bug = bug;
    this.isPostgres = random.nextBoolean();
    Arrays.setAll(nodes, node -> new RestoreRule());
    INNODB_TABLES.forEach(this::create);
  }

  /** The first rule that is broken. */
  Optional<Rule> run() throws SQLException {
    transact(0);
    dumped = stored;
    for (int step = 0; step < 60; step++) {
      int node = random.nextInt(nodes.length);
      switch (random.nextInt(10)) {
        case 0 -> nodes[node] = new RestoreRule();
        case 1 -> pauseOrResume();
        case 2, 3 -> maintain(node);
        case 4, 5 -> goOnRestoring();
        default -> transact(node);
      }
    }
    while (!script.isEmpty()) {
      goOnRestoring();
    }
    isCalm = true;
    transact(0); // The look of resume().
    setPaused(false);
    awaitsResume = false;
    for (int node = 0; node < nodes.length; node++) {
      transact(node);
    }
    return broken;
  }

  private boolean has(PlantedBug planted) {
    return bug.equals(Optional.of(planted));
  }

  private void create(String table) {
    created.put(table, ++time);
  }

  private void setPaused(boolean paused) {
    isPaused = paused;
    pauseStamp++;
  }

  /** An operator resumes only while no restore runs. */
  private void pauseOrResume() {
    setPaused(!script.isEmpty() || random.nextInt(4) == 0);
  }

  private void goOnRestoring() {
    Optional.ofNullable(script.poll()).ifPresent(Runnable::run);
  }

  private void maintain(int node) throws SQLException {
    if (!script.isEmpty()) {
      return;
    }
    int choice = random.nextInt(5);
    if (choice < 2) {
      beginRestore();
    } else if (choice == 2) {
      dumped = stored;
    } else if (!awaitsResume) {
      // A replica, and a server whose files have got a new owner, have other times of creation.
      if (!isPostgres) {
        INNODB_TABLES.forEach(this::create);
      }
      if (choice == 3) {
        server++;
      } else {
        serverStart = ++time;
      }
      transact(node);
      dumped = stored;
    }
  }

  private void beginRestore() {
    awaitsResume = true;
    Map<String, Long> rows = dumped;
    if (isPostgres) {
      boolean isOfTool = random.nextBoolean();
      script.add(() -> {
        create("holdfast_offsets");
        stored = Map.of();
        hasKeys = false;
        hasTool = isOfTool;
      });
      script.add(() -> hasTool = false); // pg_restore --jobs connects anew.
      script.add(() -> hasTool = isOfTool);
      script.add(() -> stored = rows);
      script.add(() -> hasKeys = true);
      script.add(() -> hasTool = false); // The application has its keys, too.
    } else {
      for (String table : INNODB_TABLES) {
        script.add(() -> {
          create(table);
          fill(table, Map.of());
        });
        script.add(() -> fill(table, rows));
      }
    }
    goOnRestoring();
  }

  private void fill(String table, Map<String, Long> rows) {
    stored = table.equals("holdfast_streams") ? rows : stored;
    shared = table.equals("0_holdfast") ? rows : shared;
  }

  private void transact(int node) throws SQLException {
    try {
      nodes[node].require(this);
      require(script.isEmpty(), Rule.WAITS_FOR_RESTORE);
      stored = nodes[node].trust().tables().stamp();
      shared = stored;
      awaitsResume = false;
    } catch (OutageException waits) {
      require(awaitsResume, Rule.GOES_ON);
    }
  }

  private void require(boolean holds, Rule rule) {
    broken = holds ? broken : broken.or(() -> Optional.of(rule));
  }

  /** Others act between two questions, but the locks of the transaction let no table be dropped. */
  private <T> T answer(T value) {
    int choice = random.nextInt(8);
    if (choice == 0 && !isCalm) {
      pauseOrResume();
    } else if (choice < 3 && isPostgres) {
      goOnRestoring();
    }
    return value;
  }

  @Override
  public Tables tables() {
    Map<String, Long> stamp = new HashMap<>(created);
    stamp.keySet().removeIf(table -> !table.contains(isPostgres ? "offsets" : "holdfast"));
    if (has(PlantedBug.HAS_NO_FIRST_TABLE)) {
      stamp.remove("0_holdfast");
    } else if (has(PlantedBug.TAKES_KEYS_FOR_THE_END)) {
      stamp.replaceAll((table, at) -> 1L);
    }
    if (!isPostgres && !has(PlantedBug.IGNORES_SERVER)) {
      stamp.put(HoldfastStreamsKeys.SERVER, server);
    }
    return answer(new Tables(isPostgres ? server + "/" + serverStart + hasKeys : "", stamp));
  }

  @Override
  public Map<String, Long> storedStamp() {
    return answer(has(PlantedBug.STORES_NO_STAMP) ? Map.of() : stored);
  }

  @Override
  public Map<String, Long> sharedStamp() {
    Map<String, Long> part = new HashMap<>(shared);
    part.keySet().retainAll(List.of("0_holdfast", HoldfastStreamsKeys.SERVER));
    return answer(has(PlantedBug.STORES_STAMP_IN_ONE_TABLE) ? Map.of() : part);
  }

  @Override
  public Optional<OutageException> fault() {
    return answer(
        hasKeys || has(PlantedBug.IGNORES_KEYS)
            ? Optional.empty()
            : Optional.of(new OutageException("no keys", null)));
  }

  @Override
  public boolean hasRestoreSession() {
    return answer(hasTool);
  }

  @Override
  public boolean areOlderThanServer(Tables tables) {
    return !isPostgres
        && !has(PlantedBug.IGNORES_START_OF_SERVER)
        && tables.stamp().entrySet().stream()
            .allMatch(part ->
                part.getKey().equals(HoldfastStreamsKeys.SERVER) || part.getValue() <= serverStart);
  }

  @Override
  public OptionalLong lastResume() {
    return answer(
        isPaused && !has(PlantedBug.TAKES_PAUSE_FOR_RESUME)
            ? OptionalLong.empty()
            : OptionalLong.of(has(PlantedBug.MISSES_RESUME) ? 0 : pauseStamp));
  }
}
