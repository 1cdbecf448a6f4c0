// SPDX-License-Identifier: Apache-2.0
/** Access to a keyspace for the command-line tool, without an actor system. No node uses it. */
@NullMarked
package io.holdfast.cli.keyspace;

import org.jspecify.annotations.NullMarked;
