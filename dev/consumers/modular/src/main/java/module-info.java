// SPDX-License-Identifier: Apache-2.0
open module shop {
  requires io.holdfast;

  // Holdfast, Pekko and the driver are automatic modules, which cannot require these themselves.
  requires com.fasterxml.jackson.databind;
  requires com.fasterxml.jackson.dataformat.cbor;
  requires com.fasterxml.jackson.datatype.jdk8;
  requires com.fasterxml.jackson.datatype.jsr310;
  requires java.se;
  requires jdk.httpserver;
  requires jdk.unsupported;
  requires org.slf4j;
  requires pekko.actor;
  requires pekko.actor.typed;
  requires typesafe.config;
}
