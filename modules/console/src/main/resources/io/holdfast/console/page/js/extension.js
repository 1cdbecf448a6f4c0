// SPDX-License-Identifier: Apache-2.0
// An application that serves the page replaces this file to add its own views.

/** As in main.js. */
export const routes = [];
/** As in places.js. */
export const places = [];
/** Runs at the start, and whenever the token has changed. */
export function connected() {}
/** More facts about a stream, for its heading. */
export const streamFacts = async () => [];
/** Says how to get a first stream. */
export const firstSteps = () => "This keyspace has no events.";
