// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.redact;

import io.holdfast.cli.common.Plural;
import io.holdfast.cli.common.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;

/**
 * The result of {@code redact}. It never has the secret, even if an id does.
 *
 * @param applied whether the changes were made
 * @param remaining the places that keep the secret
 * @param encryptedPayloads the number of payloads that the service can decrypt, and the tool cannot
 */
record RedactionReport(
    boolean applied, List<Changed> changes, List<Remaining> remaining, long encryptedPayloads) {
  record Changed(String place, String change) {}

  record Remaining(String place, String remedy) {}

  static RedactionReport of(
      boolean applied,
      List<Plan.Change> changes,
      Map<String, String> remedies,
      long encrypted,
      Secret secret) {
    return new RedactionReport(
        applied,
        changes.stream()
            .map(one -> new Changed(secret.removeFrom(one.place()), one.action()))
            .toList(),
        remedies.entrySet().stream()
            .map(one ->
                new Remaining(secret.removeFrom(one.getKey()), secret.removeFrom(one.getValue())))
            .toList(),
        encrypted);
  }

  void print(PrintWriter out) {
    Table table = new Table();
    changes.forEach(one -> table.row(one.change(), one.place()));
    remaining.forEach(one -> table.row("REMAINS in", one.place() + ": " + one.remedy()));
    table.print(out);
    if (encryptedPayloads > 0) {
      out.printf(
          "%s not searched, and may have the secret. Search these events with your application. Replace each one that has the secret with --stream and --at, or erase its subject. Then pass --skip-encrypted.%n",
          Plural.of(encryptedPayloads, "encrypted payload was", "encrypted payloads were"));
    }
    if (changes.isEmpty()) {
      out.println(remaining.isEmpty() ? "Found nothing to remove." : "Nothing was changed.");
    } else if (applied) {
      out.printf(
          "Made %s. Cassandra's files, backups and read models may still have the old bytes: see docs/operations/secrets.md.%n",
          Plural.of(changes.size(), "change"));
    } else {
      out.println("Nothing was changed. Stop all nodes, and add --apply.");
    }
  }
}
