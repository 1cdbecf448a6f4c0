// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.verify;

import io.holdfast.cli.common.Pass;
import io.holdfast.cli.common.Reads;

/** Records the subjects that have a key or were erased, before the events are read. */
record SubjectKeyPass(Reads reads, Knowledge knowledge) {

  Pass collect() {
    return Pass.overRanges(
        "Keys of subjects",
        reads,
        reads.keyspace()::scanSubjectKeys,
        range ->
            reads.forEachPage(
                range,
                page ->
                    page.forEach(key -> knowledge.stored().add(KeyFilter.subject(key.subject())))));
  }
}
