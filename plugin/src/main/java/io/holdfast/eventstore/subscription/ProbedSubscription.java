// SPDX-License-Identifier: Apache-2.0
package io.holdfast.eventstore.subscription;

import io.holdfast.internal.subscription.control.SubscriptionControl;
import io.holdfast.internal.subscription.control.SubscriptionProbes;
import io.holdfast.internal.subscription.handler.UnhandledEvents;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Every subscription is one of these, so that its probes need not be public. */
final class ProbedSubscription extends DurableSubscription implements SubscriptionProbes {
  ProbedSubscription(SubscriptionControl control) {
    super(control);
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> unhandled() {
    return control.unhandled();
  }

  @Override
  public CompletionStage<List<UnhandledEvents>> awaitPassed(Duration timeout) {
    return control.awaitPassed(timeout);
  }

  @Override
  public boolean runsHere(int instance) {
    return control.runsHere(instance);
  }

  @Override
  public CompletionStage<Optional<DiscardMeaning>> discardMeaningOf(String streamId, long version) {
    return control.discardMeaningOf(streamId, version);
  }
}
