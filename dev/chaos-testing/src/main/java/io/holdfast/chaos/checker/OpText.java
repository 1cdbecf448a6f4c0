// SPDX-License-Identifier: Apache-2.0
package io.holdfast.chaos.checker;

import io.holdfast.chaos.history.Event;
import io.holdfast.chaos.history.Operation;
import io.holdfast.chaos.history.Outcome;
import io.holdfast.chaos.history.Result;
import java.util.List;
import java.util.Locale;

/** Says in a few words what was asked and answered. */
final class OpText {
  private static final int SHOWN = 6;

  private OpText() {}

  static String of(Operation operation) {
    return switch (operation) {
      case Operation.Append append ->
          "append %s expecting %s".formatted(some(append.ids()), append.expected());
      case Operation.Persist persist ->
          "persist %s after %s".formatted(some(persist.ids()), persist.after());
      case Operation.Read read ->
          "%s%s read from %s%s%s"
              .formatted(
                  read.last() ? "last " : "",
                  read.consistency().name().toLowerCase(Locale.ROOT),
                  read.from(),
                  read.to() == Long.MAX_VALUE ? "" : " to " + read.to(),
                  read.reverse() ? ", backwards" : "");
      case Operation.GetVersion get ->
          get.consistency().name().toLowerCase(Locale.ROOT) + " version";
      case Operation.Exists get -> get.consistency().name().toLowerCase(Locale.ROOT) + " existence";
      case Operation.GetInfo get -> get.consistency().name().toLowerCase(Locale.ROOT) + " info";
      case Operation.Truncate truncate -> "truncate before " + truncate.before();
      case Operation.Delete delete -> "delete expecting " + delete.expected();
      case Operation.Close close -> "close expecting " + close.expected();
      case Operation.SetMaxCount set -> "set maxCount " + set.maxCount();
      case Operation.AppendAll all -> "append to %s streams".formatted(all.parts().size());
      case Operation.Part part ->
          "append %s expecting %s, with other streams".formatted(part.ids(), part.expected());
      case Operation.AppendUnless append ->
          "append %s with tags %s unless %s after %s"
              .formatted(append.ids(), append.tags(), append.query(), append.after());
      case Operation.Find find -> "find " + find.query();
      case Operation.GetBalance _ -> "balance";
      case Operation.Query _ -> "last query";
      case Operation.AwaitHandled await ->
          "wait until %s has handled version %s".formatted(await.consumer(), await.version());
      case Operation.AwaitCaughtUp await ->
          "wait until %s has handled all that is stored".formatted(await.consumer());
      case Operation.DeleteEvents delete -> "delete events to " + delete.to();
      case Operation.PutState put ->
          "store '%s' as revision %s".formatted(put.value(), put.revision());
      case Operation.GetState _ -> "read state";
      case Operation.Command command ->
          "%s%s %s, %s × %s"
              .formatted(
                  command.tries() ? "tryHandle" : "handle",
                  command.once() ? "Once" : "",
                  command.id(),
                  command.events(),
                  command.change());
      case Operation.ReadLedger _ -> "last read";
      default -> "recover";
    };
  }

  static String of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Ok ok -> of(ok.result());
      case Outcome.Conflict conflict ->
          conflict.actualVersion() < 0
              ? "conflict"
              : "conflict at version " + conflict.actualVersion();
      case Outcome.Conflicts conflicts -> "conflict at " + conflicts.actualVersions();
      case Outcome.Refused refused ->
          refused.closed() ? "refused, closed" : "refused: " + refused.reason();
      case Outcome.Unavailable unavailable -> "unavailable: " + unavailable.reason();
      case Outcome.Unknown unknown -> "unknown: " + unknown.reason();
    };
  }

  private static String of(Result result) {
    if (result instanceof Result.Appended appended) {
      String versions =
          appended.first() < appended.last()
              ? "versions %s–%s".formatted(appended.first(), appended.last())
              : "version " + appended.last();
      return (appended.already() ? "already at " : "appended at ") + versions;
    } else if (result instanceof Result.Events read) {
      return (read.version() < 0 ? "" : "at version %s: ".formatted(read.version()))
          + some(read.events());
    } else if (result instanceof Result.Version version) {
      return "version " + version.version();
    } else if (result instanceof Result.Existence existence) {
      return existence.exists() ? "exists" : "does not exist";
    } else if (result instanceof Result.Info info) {
      return "version %s, first version %s%s%s"
          .formatted(
              info.version(),
              info.firstVersion(),
              info.closed() ? ", closed" : "",
              info.maxCount() > 0 ? ", maxCount " + info.maxCount() : "");
    }
    if (result instanceof Result.AppendedAll all) {
      return (all.already() ? "already at " : "appended at ") + all.firsts();
    } else if (result instanceof Result.Balance balance) {
      return "balance " + balance.amount();
    } else if (result instanceof Result.Handled) {
      return "handled";
    } else if (result instanceof Result.Stored) {
      return "stored";
    } else if (result instanceof Result.State state) {
      return "'%s' at revision %s".formatted(state.value(), state.revision());
    } else if (result instanceof Result.Accepted accepted) {
      return "accepted at version %s, with %s".formatted(accepted.version(), accepted.stock());
    } else if (result instanceof Result.SoldOut refusal) {
      return "refused with " + refusal.stock();
    } else if (result instanceof Result.Ledger ledger) {
      return ledger.entries().size() + " events";
    }
    Result.Recovered recovered = (Result.Recovered) result;
    return "recovered to %s%s: %s"
        .formatted(
            recovered.version(),
            recovered.snapshotAt() > 0 ? ", snapshot at " + recovered.snapshotAt() : "",
            some(recovered.events()));
  }

  private static String some(List<?> values) {
    if (values.size() <= SHOWN) {
      return values.toString();
    }
    Object last = values.get(values.size() - 1);
    boolean events = last instanceof Event;
    return "[%s, %s, … %s; %s %s]"
        .formatted(values.get(0), values.get(1), last, values.size(), events ? "events" : "ids");
  }
}
