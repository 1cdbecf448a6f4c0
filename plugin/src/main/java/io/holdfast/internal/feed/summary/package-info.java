// SPDX-License-Identifier: Apache-2.0
/**
 * Summaries of the writer logs, with which a selective reader skips the rows that have nothing for
 * it.
 *
 * <p>A summary covers a stretch of one log, such as rows 1–900. For each key, the hash of a tag or
 * a type, it lists the rows that have it. The keys are spread over cells, and a reader fetches only
 * the cells of its keys. The summary also has the rows' dependencies, so a reader that skips rows
 * keeps each stream in order. It stays when retention deletes its rows.
 *
 * <p>A summary never hides an event. It is made from rows that were read whole, and no row gains an
 * entry afterwards. It includes void entries, so it does not depend on outcomes. Only a row that a
 * repair has filled in may give way to the lost one, so all readers need such a row. A summary that
 * is missing, incomplete or damaged means that its rows are read.
 *
 * <p><b>Tests.</b> In this package, start with {@code SummaryTest}. In {@code
 * dev/integration-tests}, see {@code it.query.QuietTagsTest}.
 */
@NullMarked
package io.holdfast.internal.feed.summary;

import org.jspecify.annotations.NullMarked;
