// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.projection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.feed.FeedOffset;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.scaladsl.SourceProvider;
import org.apache.pekko.stream.scaladsl.Source;
import org.junit.jupiter.api.Test;
import scala.Function0;
import scala.Option;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;

/** The provider for Scala. The tests of the import run a projection with the one for Java. */
class SourceProvidersTest {
  private static final class Recorder implements SourceProvider<Offset, Offset> {
    final List<Offset> begins = new ArrayList<>();

    @Override
    public Future<Source<Offset, NotUsed>> source(Function0<Future<Option<Offset>>> stored) {
      return stored.apply().map(this::begin, ExecutionContext.parasitic$.MODULE$);
    }

    private Source<Offset, NotUsed> begin(Option<Offset> offset) {
      begins.add(offset.get());
      return Source.empty();
    }

    @Override
    public Offset extractOffset(Offset envelope) {
      return envelope;
    }

    @Override
    public long extractCreationTime(Offset envelope) {
      return 0;
    }
  }

  @Test
  void beginsAtTheOffsetUntilOneIsStored() {
    Recorder events = new Recorder();
    FeedOffset imported = FeedOffset.parse("3");
    FeedOffset later = FeedOffset.parse("4");
    SourceProvider<Offset, Offset> continued = SourceProviders.beginningAt(imported, events);
    for (Option<Offset> stored : List.<Option<Offset>>of(Option.empty(), Option.apply(later))) {
      continued.source(() -> Future.successful(stored));
    }
    assertThat(events.begins).containsExactly(imported, later);
  }
}
