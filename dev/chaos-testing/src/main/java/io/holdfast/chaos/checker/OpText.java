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
    if (operation instanceof Operation.Append append) {
      return "append %s expecting %s".formatted(some(append.ids()), append.expected());
    } else if (operation instanceof Operation.Persist persist) {
      return "persist %s after %s".formatted(some(persist.ids()), persist.after());
    } else if (operation instanceof Operation.Read read) {
      return "%s%s read from %s%s%s"
          .formatted(
              read.last() ? "last " : "",
              read.consistency().name().toLowerCase(Locale.ROOT),
              read.from(),
              read.to() == Long.MAX_VALUE ? "" : " to " + read.to(),
              read.reverse() ? ", backwards" : "");
    } else if (operation instanceof Operation.GetVersion get) {
      return get.consistency().name().toLowerCase(Locale.ROOT) + " version";
    } else if (operation instanceof Operation.Exists get) {
      return get.consistency().name().toLowerCase(Locale.ROOT) + " existence";
    } else if (operation instanceof Operation.GetInfo get) {
      return get.consistency().name().toLowerCase(Locale.ROOT) + " info";
    } else if (operation instanceof Operation.Truncate truncate) {
      return "truncate before " + truncate.before();
    } else if (operation instanceof Operation.Delete delete) {
      return "delete expecting " + delete.expected();
    } else if (operation instanceof Operation.Close close) {
      return "close expecting " + close.expected();
    } else if (operation instanceof Operation.SetMaxCount set) {
      return "set maxCount " + set.maxCount();
    } else if (operation instanceof Operation.AppendAll all) {
      return "append to %s streams".formatted(all.parts().size());
    } else if (operation instanceof Operation.Part part) {
      return "append %s expecting %s, with other streams".formatted(part.ids(), part.expected());
    } else if (operation instanceof Operation.AppendUnless append) {
      return "append %s with tags %s unless %s after %s"
          .formatted(append.ids(), append.tags(), append.query(), append.after());
    } else if (operation instanceof Operation.Find find) {
      return "find " + find.query();
    } else if (operation instanceof Operation.GetBalance) {
      return "balance";
    } else if (operation instanceof Operation.Query) {
      return "last query";
    } else if (operation instanceof Operation.AwaitHandled await) {
      return "wait until %s has handled version %s".formatted(await.consumer(), await.version());
    } else if (operation instanceof Operation.AwaitCaughtUp await) {
      return "wait until %s has handled all that is stored".formatted(await.consumer());
    } else if (operation instanceof Operation.DeleteEvents delete) {
      return "delete events to " + delete.to();
    } else if (operation instanceof Operation.PutState put) {
      return "store '%s' as revision %s".formatted(put.value(), put.revision());
    } else if (operation instanceof Operation.GetState) {
      return "read state";
    } else if (operation instanceof Operation.Command command) {
      return "%s%s %s, %s × %s"
          .formatted(
              command.tries() ? "tryHandle" : "handle",
              command.once() ? "Once" : "",
              command.id(),
              command.events(),
              command.change());
    } else if (operation instanceof Operation.ReadLedger) {
      return "last read";
    }
    return "recover";
  }

  static String of(Outcome outcome) {
    if (outcome instanceof Outcome.Ok ok) {
      return of(ok.result());
    } else if (outcome instanceof Outcome.Conflict conflict) {
      return conflict.actualVersion() < 0
          ? "conflict"
          : "conflict at version " + conflict.actualVersion();
    } else if (outcome instanceof Outcome.Conflicts conflicts) {
      return "conflict at " + conflicts.actualVersions();
    } else if (outcome instanceof Outcome.Refused refused) {
      return refused.closed() ? "refused, closed" : "refused: " + refused.reason();
    } else if (outcome instanceof Outcome.Unavailable unavailable) {
      return "unavailable: " + unavailable.reason();
    }
    return "unknown: " + ((Outcome.Unknown) outcome).reason();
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
