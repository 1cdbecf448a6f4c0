// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.cassandra.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.datastax.oss.driver.api.core.session.Request;
import io.holdfast.internal.cassandra.memory.ReadBudget.Reservation;
import io.holdfast.internal.cassandra.memory.ReadBudget.Use;
import io.holdfast.internal.cassandra.table.LargestLately;
import io.holdfast.internal.cassandra.table.PageSize;
import io.holdfast.internal.errors.StorageException;
import io.holdfast.internal.errors.StorageException.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Random readers share a small budget. One thread decides the order of all answers and steps. Rows
 * are only their sizes here; {@code ManyReadersTest} has real ones.
 */
class ReadAheadTest {
  private static final int LARGEST = 1 << 20;

  /** Rows of persistent actors may be larger than assumed. */
  private static final int[] SIZES = {200, 200, 20_000, 400_000, LARGEST, 1_400_000};

  private static final long MAX_BYTES = 12 << 20;

  @Test
  void heldBytesNeverExceedTheBudgetAndEveryReaderEnds() {
    int ahead = 0;
    int dropped = 0;
    for (int seed = 0; seed < 300; seed++) {
      World world = new World(seed);
      assertThatCode(world::run).as("seed %s", seed).doesNotThrowAnyException();
      ahead += world.pagesAhead;
      dropped += world.droppedPages;
    }
    assertThat(ahead).as("pages that were read ahead").isPositive();
    assertThat(dropped).as("pages whose first row did not fit").isPositive();
  }

  private static final class World {
    final Random random;
    final List<Runnable> steps = new ArrayList<>();
    final ReadBudget budget =
        new ReadBudget(
            "store", new ReadBudget.Limits(MAX_BYTES, 100, Duration.ofDays(1)), steps::add);
    final LargestLately lately = new LargestLately();
    long nanos;
    int pagesAhead;
    int droppedPages;

    World(int seed) {
      random = new Random(seed);
    }

    void run() {
      List<Reader> readers = new ArrayList<>();
      for (int i = random.nextInt(20); i >= 0; i--) {
        readers.add(new Reader());
      }
      readers.forEach(reader -> steps.add(reader::ask));
      for (int step = 0; !steps.isEmpty(); step++) {
        assertThat(step).as("steps").isLessThan(100_000);
        nanos += random.nextInt(20) == 0 ? ReadAhead.FAST_NANOS : 1;
        steps.remove(random.nextInt(steps.size())).run();
        long inMemory = readers.stream().mapToLong(Reader::inMemory).sum();
        assertThat(budget.heldBytes()).isBetween(inMemory, MAX_BYTES);
      }
      for (Reader reader : readers) {
        assertThat(reader.hasEnded).as("ended").isTrue();
        assertThat(reader.used)
            .isEqualTo(
                reader.isDisturbed ? reader.rows.subList(0, reader.used.size()) : reader.rows);
      }
      assertThat(budget.heldBytes()).isZero();
      assertThat(budget.waiting()).isZero();
    }

    private final class Reader implements PageCursor<Integer> {
      final List<Integer> rows = new ArrayList<>();
      final List<Integer> used = new ArrayList<>();
      final ReadAhead<Integer> pages =
          new ReadAhead<>(
              budget, random.nextBoolean() ? Use.byNode() : Use.byConsumer(), this, () -> nanos);
      int position;
      int seen;
      boolean isDisturbed;
      boolean isClosed;
      boolean hasEnded;

      Reader() {
        for (int run = random.nextInt(6); run > 0; run--) {
          rows.addAll(
              Collections.nCopies(
                  1 + random.nextInt(8), SIZES[random.nextInt(SIZES.length)] + run));
        }
      }

      long inMemory() {
        List<Integer> kept = rows.subList(used.size(), position);
        return isClosed ? 0 : PageSize.held(kept.size(), kept.stream().mapToLong(row -> row).sum());
      }

      void ask() {
        if (random.nextInt(50) == 0) {
          isDisturbed = true;
          steps.add(this::close);
        }
        pages
            .next()
            .whenComplete((page, failure) ->
                steps.add(() -> {
                  if (failure == null && page.isPresent()) {
                    used.addAll(page.get());
                    ask();
                  } else {
                    hasEnded = true;
                    close();
                  }
                }));
      }

      void close() {
        isClosed = true;
        pages.close();
      }

      @Override
      public boolean hasNext() {
        return position < rows.size();
      }

      @Override
      public Request<Integer> next() {
        PageSize size = PageSize.of(LARGEST, lately.bytes(), seen, (long) rows.size() - position);
        return new Request<>(
            "read",
            size.need(MAX_BYTES),
            room -> {
              pagesAhead += position > used.size() ? 1 : 0;
              return CompletableFuture.supplyAsync(() -> answer(size, room), steps::add);
            });
      }

      List<Integer> answer(PageSize size, Reservation room) {
        if (random.nextInt(100) == 0) {
          isDisturbed = true;
          throw new StorageException("no answer", Effect.NONE);
        }
        List<Integer> page = new ArrayList<>();
        long bytes = 0;
        for (int row : rows.subList(position, position + size.rowsIn(room.bytes()))) {
          seen = row;
          lately.saw(row);
          if (!PageSize.fits(page.size() + 1, bytes + row, room.bytes())) {
            break;
          }
          page.add(row);
          bytes += row;
        }
        position += page.size();
        droppedPages += page.isEmpty() ? 1 : 0;
        assertThat(room.resize(PageSize.held(page.size(), bytes))).isTrue();
        return page;
      }
    }
  }
}
