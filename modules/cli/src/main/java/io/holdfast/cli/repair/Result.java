// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.repair;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Reads;
import io.holdfast.internal.errors.DamageException;
import io.holdfast.internal.errors.StorageException;
import java.time.Instant;
import java.util.Locale;

/**
 * How far a change is.
 *
 * @param remark why it was not made; may be empty
 */
record Result(Mend mend, Deletion deletion, State state, String remark, Instant at) {
  enum State {
    PLANNED,
    BEGUN,
    DONE,
    /** Things were no longer as they had been when the change was planned. */
    SKIPPED,
    /** The change was perhaps made, or a read does not show it. It can be made again. */
    FAILED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Reads what the change would delete. Blocks. */
  static Result planned(Mend mend, Reads reads) {
    try {
      return new Result(mend, mend.deletion(reads), State.PLANNED, "", Instant.now());
    } catch (StorageException e) {
      // A change whose effect is unknown is not made.
      String damage = String.valueOf(DamageException.in(e).orElseThrow(() -> e).getMessage());
      return new Result(mend, Deletion.NOTHING, State.FAILED, damage, Instant.now());
    }
  }

  Result then(State next, String why) {
    return new Result(mend, deletion, next, why, Instant.now());
  }

  /** The change with its deletions. */
  String announcement() {
    return mend.change() + (deletion.rows().isEmpty() ? "" : "; this deletes " + deletion);
  }

  /** Whether the change has failed, or damage is left that it is to mend. */
  boolean leavesDamage() {
    return state == State.FAILED
        || (state != State.DONE
            && mend.findings().stream().anyMatch(finding -> finding.kind().isDamage()));
  }

  ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("change", mend.change());
    deletion.rows().forEach(json.putObject("deletedRows")::put);
    json.put("intactEvents", deletion.intact().size());
    json.put("state", state.toString());
    if (!remark.isEmpty()) {
      json.put("remark", remark);
    }
    json.put("at", at.toString());
    ArrayNode findings = json.putArray("findings");
    mend.findings().forEach(finding -> findings.add(finding.toJson()));
    return json;
  }

  @Override
  public String toString() {
    return "%s: %s%s".formatted(state, announcement(), remark.isEmpty() ? "" : " (" + remark + ")");
  }
}
