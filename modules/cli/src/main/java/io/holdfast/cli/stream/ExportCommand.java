// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.AtLeastOne;
import io.holdfast.cli.common.EventLines;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.GracefulEnd;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Plural;
import io.holdfast.cli.keyspace.KeyspaceReader;
import io.holdfast.eventstore.protocol.StreamReply;
import io.holdfast.internal.entity.KeptEvents;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.fence.StreamOwnership;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

@Command(
    name = "export",
    description =
        "Prints the events of a stream as CloudEvents, one JSON object per line, or writes those"
            + " of many streams to a folder. Encrypted payloads stay encrypted. `stream import`"
            + " stores the events again.")
final class ExportCommand extends OneStreamCommand {
  private static final int MAX_SHOWN_IDS = 10;

  @Option(
      names = "--from",
      paramLabel = "VERSION",
      defaultValue = "1",
      converter = AtLeastOne.class,
      description = "The first event (default: the first one that is kept).")
  private int from;

  @Option(
      names = "--to",
      paramLabel = "VERSION",
      converter = AtLeastOne.class,
      description = "The last event (default: the last one of the stream).")
  private @Nullable Integer to;

  @Option(
      names = "--prefix",
      parameterConsumer = BeforeId.class,
      description = "Exports all streams whose ids begin with ID; '' for all. Needs --out.")
  private boolean isPrefix;

  @Option(
      names = "--id-file",
      parameterConsumer = BeforeId.class,
      description = "Takes ID as a file with one id per line, and exports those. Needs --out.")
  private boolean isIdFile;

  @Option(
      names = "--out",
      paramLabel = "FOLDER",
      description =
          "A new folder for the files. It appears only when all streams are exported. Each stream"
              + " is read at its own moment, so stop appending if transactions must stay whole.")
  private @Nullable Path out;

  /** Sets a flag and consumes nothing, so that the value in {@code --prefix=Order|} is the ID. */
  static final class BeforeId implements IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has a Stack
    public void consumeParameters(Stack<String> arguments, ArgSpec flag, CommandSpec command) {
      flag.setValue(true);
    }
  }

  @Override
  protected int run(KeyspaceReader keyspace) {
    if (!isPrefix && !isIdFile && out == null) {
      return super.run(keyspace);
    } else if (isPrefix == isIdFile || out == null || from != 1 || to != null) {
      throw new IllegalArgumentException(
          "To export many streams, give --out and either --prefix or --id-file, without --from and --to.");
    }
    Path target = out;
    Set<String> listed = isIdFile ? IdFile.read(id()) : Set.of();
    try (LocalNode node = LocalNode.startToRead(keyspace)) {
      return GracefulEnd.run(node.reads()::stop, () -> exportMany(node, listed, target));
    }
  }

  private int exportMany(LocalNode node, Set<String> listed, Path target) {
    try (ExportFolder folder = new ExportFolder(target, ExportFolder.FULL_FILE_BYTES)) {
      BulkExport export = new BulkExport(node, folder, this::tell);
      Set<String> unknown = Set.of();
      try {
        if (isIdFile) {
          unknown = export.addListed(listed);
        } else {
          export.addWithPrefix(id());
        }
      } catch (RuntimeException e) {
        tell("Nothing was exported: the export is incomplete, so its files are deleted.");
        throw e;
      }
      // After a refusal, the export stays, because it may be the rescue of what is left.
      int exitCode =
          exitCodeAfter(
              node.refusalAmong(id -> isIdFile ? listed.contains(id) : id.startsWith(id())));
      String keyspace = node.reads().keyspace().keyspace();
      if (!unknown.isEmpty()) {
        return absent(
            "Nothing was exported: keyspace '%s' has no stream for %s in %s, such as '%s'. Correct or remove these lines."
                .formatted(
                    keyspace,
                    Plural.of(unknown.size(), "id"),
                    id(),
                    String.join("', '", unknown.stream().limit(MAX_SHOWN_IDS).toList())));
      } else if (export.events() == 0) {
        return absent(
            "Nothing was exported: keyspace '%s' has no events in the streams %s '%s'."
                .formatted(keyspace, isIdFile ? "listed in" : "whose ids begin with", id()));
      }
      folder.complete();
      BulkExport.Result result = export.result();
      print(result, result::print);
      return exitCode;
    }
  }

  @Override
  int run(LocalNode node, StreamOwnership owner) {
    StreamReply.Info info = StreamSummary.info(node.settledPart(id()));
    long oldestMillis = KeptEvents.oldestMillis(info.metadata(), Instant.now());
    EventLines lines = new EventLines();
    AtomicLong lastPrinted = new AtomicLong();
    try {
      Answers.get(
          node.events()
              .current(
                  id(),
                  Math.max(from, KeptEvents.firstVersion(info)),
                  to == null ? Long.MAX_VALUE : to)
              .filter(row -> row.timestampMillis() >= oldestMillis)
              .runForeach(
                  row -> {
                    printLine(lines.export(row, info));
                    lastPrinted.set(row.sequenceNr());
                  },
                  node.system()),
          Answers.NO_TIMEOUT);
    } catch (RuntimeException e) {
      if (lastPrinted.get() > 0) {
        String when = DamageException.in(e).isPresent() ? "After the repair, go" : "Go";
        tell(
            "The export is incomplete: the last event is %s. %s on with --from %s."
                .formatted(lastPrinted.get(), when, lastPrinted.get() + 1));
      }
      throw e;
    }
    return ExitCode.FINE;
  }
}
