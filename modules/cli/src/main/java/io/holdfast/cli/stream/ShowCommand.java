// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.internal.fence.StreamOwnership;
import picocli.CommandLine.Command;

/** Shows a stream without its events. */
@Command(
    name = "show",
    description = "Shows the version, the limits, the owner and the last event of a stream.")
final class ShowCommand extends OneStreamCommand {
  @Override
  int run(LocalNode node, StreamOwnership owner) {
    StreamSummary summary = StreamSummary.read(node, id(), owner);
    print(summary, summary::print);
    return ExitCode.FINE;
  }
}
