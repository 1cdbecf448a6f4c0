// SPDX-License-Identifier: Apache-2.0
package io.holdfast.spring;

import static io.holdfast.eventstore.Blocking.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.eventstore.AppendAllOutcome;
import io.holdfast.eventstore.AppendBatchInput;
import io.holdfast.eventstore.AppendOutcome;
import io.holdfast.eventstore.AppendToStreams;
import io.holdfast.eventstore.EventStore;
import io.holdfast.eventstore.FeedEvent;
import io.holdfast.eventstore.ForwardingEventStore;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.StatePolicy;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.eventstore.subscription.DurableSubscription;
import io.holdfast.test.Patience;
import io.holdfast.testkit.InMemoryEventStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;

/** Spring's proxies of the store, by interface and by subclass. */
class ProxiedStoreTest {
  record Counted(int number) {}

  private static final class Counter implements StreamDecider<Counted, Integer, Counted> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public StatePolicy<Integer> statePolicy() {
      return StatePolicy.immutable();
    }

    @Override
    public List<Counted> decide(Counted command, Integer count) {
      return List.of(command);
    }

    @Override
    public Integer evolve(Integer count, Counted event) {
      return count + 1;
    }
  }

  static class Noting extends ForwardingEventStore {
    private final List<String> calls;

    Noting(EventStore store, List<String> calls) {
      super(store);
      this.calls = calls;
    }

    @Override
    public Noting withDelegate(EventStore view) {
      return new Noting(view, calls);
    }

    @Override
    public CompletionStage<AppendAllOutcome> onAppend(AppendToStreams input, Append next) {
      calls.add("wrapper");
      return next.send(input);
    }
  }

  static class Overriding extends Noting {
    Overriding(EventStore store) {
      super(store, new CopyOnWriteArrayList<>());
    }

    @Override
    public CompletionStage<AppendOutcome> tryAppend(AppendBatchInput input) {
      throw new SecurityException();
    }
  }

  record Subscriber(CompletableFuture<Object> payload) implements EventSubscription {
    @Override
    public String name() {
      return "bean";
    }

    @Override
    public CompletionStage<?> handle(FeedEvent event) {
      return completedFuture(payload.complete(event.event().payload()));
    }
  }

  public static final class LazyUser {
    final EventStore store;

    public LazyUser(@Lazy EventStore store) {
      this.store = store;
    }
  }

  private final EventStore store = InMemoryEventStore.of(Counted.class);
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
          .withPropertyValues("holdfast.spring.store=memory");

  private EventStore advised(EventStore target, boolean bySubclass) {
    ProxyFactory factory = new ProxyFactory(target);
    factory.setProxyTargetClass(bySubclass);
    factory.addAdvice(
        (MethodInterceptor)
            call -> {
              if (call.getMethod().getName().equals("appendBatch")) {
                calls.add("advice");
              }
              return call.proceed();
            });
    EventStore proxy = (EventStore) factory.getProxy();
    assertThat(AopUtils.isCglibProxy(proxy)).isEqualTo(bySubclass);
    return proxy;
  }

  private static void assertServes(EventStore proxy) {
    var service = CommandService.of(proxy, new Counter(), Counted.class);
    assertThat(await(service.handle("Counter|1", new Counted(7))).state()).isOne();

    List<Object> payloads = new CopyOnWriteArrayList<>();
    DurableSubscription subscription =
        DurableSubscription.named("own")
            .start(proxy, event -> completedFuture(payloads.add(event.event().payload())));
    await(subscription.awaitCaughtUp(Patience.LIMIT));
    await(subscription.stop());
    assertThat(payloads).containsExactly(new Counted(7));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsPassTheAdviceAndTheWrapperAndSubscriptionsRun(boolean bySubclass) {
    Subscriber bean = new Subscriber(new CompletableFuture<>());
    application
        .withBean(EventStore.class, () -> advised(new Noting(store, calls), bySubclass))
        .withBean(EventSubscription.class, () -> bean)
        .run(context -> {
          assertServes(context.getBean(EventStore.class));
          assertThat(calls).containsExactly("advice", "wrapper");
          assertThat(Patience.get(bean.payload())).isEqualTo(new Counted(7));
        });
  }

  @Test
  void aLazyInjectionServesCommandsAndSubscriptions() {
    application
        .withBean(EventStore.class, () -> store)
        .withBean(LazyUser.class)
        .run(context -> {
          EventStore injected = context.getBean(LazyUser.class).store;
          assertThat(AopUtils.isAopProxy(injected)).isTrue();
          assertServes(injected);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aProxyDoesNotHideAnOverriddenAppend(boolean bySubclass) {
    EventStore proxy = advised(new Overriding(store), bySubclass);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> CommandService.of(proxy, new Counter(), Counted.class))
        .withMessageContaining("Overriding overrides tryAppend");
  }
}
