// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.importing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.Json;
import io.holdfast.cli.importing.Choices.Mode;
import io.holdfast.feed.FeedOffset;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds up an import's results for all persistence ids to an {@link ImportReport}, which explains
 * the counters. It also writes each result to the file of {@code --report}, if there is one.
 * Thread-safe.
 */
final class Results implements AutoCloseable {
  private final Mode mode;
  private final String source;

  @GuardedBy("this")
  private final @Nullable BufferedWriter file;

  @GuardedBy("this")
  private final List<ImportFinding> problems = new ArrayList<>();

  @GuardedBy("this")
  private final List<ImportFinding> notes = new ArrayList<>();

  @GuardedBy("this")
  private long findingsLeftOut;

  @GuardedBy("this")
  private long ids;

  @GuardedBy("this")
  private long idsUnchanged;

  @GuardedBy("this")
  private long idsWithProblems;

  @GuardedBy("this")
  private long idsContinued;

  @GuardedBy("this")
  private long events;

  @GuardedBy("this")
  private long snapshots;

  @GuardedBy("this")
  private long eventsWritten;

  @GuardedBy("this")
  private long snapshotsWritten;

  @GuardedBy("this")
  private boolean anyFailed;

  @GuardedBy("this")
  private boolean complete;

  @GuardedBy("this")
  private @Nullable String offset;

  @GuardedBy("this")
  private @Nullable Long expectedStopSeconds;

  @GuardedBy("this")
  private @Nullable Long millisPerChangedId;

  Results(Mode mode, String source, @Nullable Path file) {
    this.mode = mode;
    this.source = source;
    try {
      this.file = file == null ? null : Files.newBufferedWriter(file);
    } catch (IOException e) {
      throw new IllegalArgumentException("The report cannot be written: " + e, e);
    }
  }

  synchronized void addUnchanged(IdResult result) {
    idsUnchanged++;
    add(result);
  }

  /** Records the {@link StopEstimate}: how long the application must stop for the last import. */
  synchronized void expect(long stopSeconds, @Nullable Long millisPerId) {
    expectedStopSeconds = stopSeconds;
    millisPerChangedId = millisPerId;
  }

  synchronized void add(IdResult result) {
    ids++;
    idsWithProblems += result.findings().stream().anyMatch(ImportFinding::problem) ? 1 : 0;
    idsContinued += result.continued() ? 1 : 0;
    events += result.source().events();
    snapshots += result.source().snapshots();
    eventsWritten += result.eventsWritten();
    snapshotsWritten += result.snapshotsWritten();
    for (ImportFinding finding : result.findings()) {
      anyFailed |= finding.kind() == ImportFinding.Kind.FAILED;
      List<ImportFinding> kept = finding.problem() ? problems : notes;
      if (kept.size() < ImportFindings.MAX) {
        kept.add(finding);
      } else {
        findingsLeftOut++;
      }
    }
    write(out -> out.append(Json.MAPPER.writeValueAsString(result)).append('\n'));
  }

  /**
   * Records that all ids were visited.
   *
   * @param feedEnd is not reported if the application has continued imported ids, because a reader
   *     that began there would miss the application's events
   */
  synchronized void complete(Optional<FeedOffset> feedEnd) {
    complete = true;
    offset = idsContinued > 0 ? null : feedEnd.map(FeedOffset::toString).orElse(null);
  }

  synchronized ImportReport report(List<SettingAdvice> settings) {
    write(BufferedWriter::flush);
    return new ImportReport(
        mode,
        source,
        complete,
        ids,
        idsUnchanged,
        idsWithProblems,
        idsContinued,
        events,
        snapshots,
        eventsWritten,
        snapshotsWritten,
        offset,
        expectedStopSeconds,
        millisPerChangedId,
        settings,
        Stream.concat(notes.stream(), problems.stream())
            .sorted(
                Comparator.comparing(ImportFinding::problem)
                    .thenComparing(ImportFinding::persistenceId))
            .toList(),
        findingsLeftOut);
  }

  synchronized int exitCode() {
    return anyFailed ? ExitCode.FAILED : idsWithProblems > 0 ? ExitCode.NEGATIVE : ExitCode.FINE;
  }

  private interface Output {
    void to(BufferedWriter file) throws IOException;
  }

  @GuardedBy("this")
  private void write(Output output) {
    try {
      if (file != null) {
        output.to(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The report cannot be written: " + e, e);
    }
  }

  @Override
  public synchronized void close() {
    write(BufferedWriter::close);
  }
}
