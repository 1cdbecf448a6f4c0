// SPDX-License-Identifier: Apache-2.0
package io.holdfast.workflows;

import static java.util.Objects.requireNonNull;

import io.holdfast.eventstore.decider.CommandRefusedException;
import io.holdfast.eventstore.decider.StateSnapshots;
import io.holdfast.eventstore.subscription.DiscardMeaning;
import io.holdfast.feed.FeedOffset;
import io.holdfast.internal.workflows.common.Requirements;
import io.holdfast.internal.workflows.process.Definition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one kind of process, as pure functions: which process an event belongs to, and how
 * the process reacts to an input in a given state. The pattern is also known as a saga. {@link
 * Workflows} runs it. Immutable: each method returns a new manager.
 *
 * <pre>{@code
 * ProcessManager.named("Expiry")
 *     .sends(Expire.class)
 *     .on("Booking", Placed.class, (step, placed) ->
 *         step.sendAfter(Duration.ofMinutes(15), step.processId(), new Expire()));
 * }</pre>
 *
 * <p>The events of one stream arrive in order. Those of different streams can arrive in any order.
 * A deadline comes after all events that were acknowledged before its time, and an event comes
 * after the deadlines before its time, and the answers to the commands that were open by then. A
 * function may be called several times for one input, but only one result is stored. The functions
 * must not block. If several match an input, the one that was added first is used.
 *
 * @param <S> the type of the state, which must be immutable
 * @param <E> the type of the process's own events
 */
public final class ProcessManager<S, E> {
  /** Adds the effects of an input to a step, or returns the step unchanged. */
  @FunctionalInterface
  public interface Reaction<S, E, T> {
    Step<S, E> react(Step<S, E> step, T input);
  }

  private record Core<S, E>(
      String name,
      S initialState,
      Class<E> eventType,
      BiFunction<S, E, S> evolve,
      Optional<BiFunction<S, String, S>> evolveErased) {}

  /**
   * @param kind the class of the {@link Input}: an event, a deadline or an answer
   * @param entityType empty unless the inputs are events of entities
   */
  private record Rule<S, E>(
      Class<?> kind,
      String entityType,
      Class<?> payloadType,
      Function<Input.Event, @Nullable String> processId,
      Reaction<S, E, Input> reaction) {
    String inputType() {
      return entityType + "|" + payloadType.getName();
    }

    boolean fits(Input input) {
      return kind.isInstance(input)
          && payloadType.isAssignableFrom(
              input instanceof Input.Refusal<?> refusal
                  ? refusal.commandClass()
                  : input.payload().getClass())
          && (!(input instanceof Input.Event event) || event.entityType().equals(entityType));
    }
  }

  private record Options<S>(
      Optional<FeedOffset> from,
      String storedName,
      Optional<StateSnapshots<S>> snapshots,
      Optional<Duration> retention) {
    static <S> Options<S> of(String name) {
      return new Options<>(Optional.empty(), name, Optional.empty(), Optional.empty());
    }
  }

  @SuppressWarnings("UnnecessaryLambda") // Rules are compared with it.
  private static final Function<Input.Event, @Nullable String> ENTITY_ID = Input.Event::entityId;

  private static final Duration MAX_RETENTION = Duration.ofDays(36_500);

  private final Core<S, E> core;
  private final List<Rule<S, E>> rules;
  private final List<Class<?>> commandTypes;
  private final Options<S> options;

  private ProcessManager(
      Core<S, E> core, List<Rule<S, E>> rules, List<Class<?>> commandTypes, Options<S> options) {
    this.core = core;
    this.rules = rules;
    this.commandTypes = commandTypes;
    this.options = options;
  }

  /** A manager whose processes have no state and no events of their own. */
  @SuppressWarnings("NullAway") // Void has no other value.
  public static ProcessManager<Void, Void> named(String name) {
    Core<Void, Void> core =
        new Core<>(checked(name), null, Void.class, (state, event) -> null, Optional.empty());
    return new ProcessManager<>(core, List.of(), List.of(), Options.of(name));
  }

  /**
   * A manager whose processes have a state.
   *
   * @param name 1–100 characters without a {@code |}. The process {@code 17} has the stream {@code
   *     NAME.process|17}, so a later change of the name needs {@link #storedAs}
   * @param evolve the state after one of the process's own events
   */
  public static <S, E> ProcessManager<S, E> named(
      String name, S initialState, Class<E> eventType, BiFunction<S, E, S> evolve) {
    Core<S, E> core =
        new Core<>(
            checked(name),
            requireNonNull(initialState, "initialState"),
            requireNonNull(eventType, "eventType"),
            requireNonNull(evolve, "evolve"),
            Optional.empty());
    return new ProcessManager<>(core, List.of(), List.of(), Options.of(name));
  }

  private static String checked(String name) {
    return Requirements.name("the name of a process", name);
  }

  /**
   * Sets the state after one of the process's own events that was erased and has no redacted form.
   * Without this, each input of such a process fails. To leave these events out, pass {@code
   * (state, type) -> state}.
   *
   * @param evolveErased gets the state and the event's stored type
   */
  public ProcessManager<S, E> evolvingErased(BiFunction<S, String, S> evolveErased) {
    Core<S, E> changed =
        new Core<>(
            core.name(),
            core.initialState(),
            core.eventType(),
            core.evolve(),
            Optional.of(requireNonNull(evolveErased, "evolveErased")));
    return new ProcessManager<>(changed, rules, commandTypes, options);
  }

  /**
   * Declares classes of the commands that the processes send, or sealed interfaces of them.
   * Commands are stored until they are sent, so the store's serializer must know these classes.
   */
  public ProcessManager<S, E> sends(Class<?>... types) {
    return new ProcessManager<>(
        core,
        rules,
        Stream.concat(commandTypes.stream(), List.of(types).stream()).toList(),
        options);
  }

  /**
   * Sets where the manager begins at its first start on any node, such as {@link FeedOffset#now}.
   * Without this, that start is refused if the manager would act on events from before its actor
   * system began. The position is stored, so a reset does not deliver earlier events.
   */
  public ProcessManager<S, E> from(FeedOffset offset) {
    return withOptions(
        new Options<>(
            Optional.of(requireNonNull(offset, "offset")),
            options.storedName(),
            options.snapshots(),
            options.retention()));
  }

  /**
   * Lets a renamed manager continue with the streams and the subscription of its original name.
   * Without this, it would be a new manager. Nodes with both names can run side by side.
   */
  public ProcessManager<S, E> storedAs(String firstName) {
    return withOptions(
        new Options<>(
            options.from(), checked(firstName), options.snapshots(), options.retention()));
  }

  /**
   * Saves the states of long processes, so that a node need not read them from their first events.
   * The store's serializer must know the state's class. Without a state, pass {@code Void.class}.
   */
  public ProcessManager<S, E> withSnapshots(StateSnapshots<S> snapshots) {
    requireNonNull(snapshots, "snapshots");
    return withOptions(
        new Options<>(
            options.from(), options.storedName(), Optional.of(snapshots), options.retention()));
  }

  /**
   * Deletes the stream of a process some time after it has ended and its last command, timed or
   * not, was answered. An event that comes later starts the process from scratch, so choose a time
   * after which no event can come. A reset also applies this to processes that have ended earlier.
   *
   * @param delay from one second to 36,500 days
   */
  public ProcessManager<S, E> deleteAfter(Duration delay) {
    if (requireNonNull(delay, "delay").toSeconds() < 1 || delay.compareTo(MAX_RETENTION) > 0) {
      throw new IllegalArgumentException(
          "process '%s' is deleted after %s, but that must be from one second to %s days; to keep processes, leave out deleteAfter"
              .formatted(name(), delay, MAX_RETENTION.toDays()));
    }
    return withOptions(
        new Options<>(
            options.from(), options.storedName(), options.snapshots(), Optional.of(delay)));
  }

  private ProcessManager<S, E> withOptions(Options<S> changed) {
    return new ProcessManager<>(core, rules, commandTypes, changed);
  }

  /**
   * Reacts to events of one entity type. Each entity has a process with its own id.
   *
   * @param entityType {@code Order} for the streams {@code Order|17}. Streams without a {@code |},
   *     such as {@code Order-17}, count, too; the id of their entity is the whole id of the stream
   */
  public <T> ProcessManager<S, E> on(String entityType, Class<T> type, Reaction<S, E, T> reaction) {
    return onEvent(entityType, type, ENTITY_ID, reaction);
  }

  /**
   * Reacts to events that name their process.
   *
   * @param processId returns an id without a {@code |}; {@code null} if the event belongs to no
   *     process. Ids are never erased, so they must not contain personal data
   */
  public <T> ProcessManager<S, E> on(
      String entityType,
      Class<T> type,
      Function<T, @Nullable String> processId,
      Reaction<S, E, T> reaction) {
    requireNonNull(processId, "processId");
    return onEvent(
        entityType, type, event -> processId.apply(type.cast(event.payload())), reaction);
  }

  private <T> ProcessManager<S, E> onEvent(
      String entityType,
      Class<T> type,
      Function<Input.Event, @Nullable String> processId,
      Reaction<S, E, T> reaction) {
    Requirements.name("the entity type", entityType);
    return with(
        new Rule<>(Input.Event.class, entityType, type, processId, ofPayload(type, reaction)));
  }

  /**
   * Reacts to messages that a process has {@linkplain Step#schedule scheduled}. The store's
   * serializer must know their classes.
   */
  public <T> ProcessManager<S, E> onDeadline(Class<T> type, Reaction<S, E, T> reaction) {
    return with(
        new Rule<>(Input.Deadline.class, "", type, event -> null, ofPayload(type, reaction)));
  }

  /**
   * Reacts if a decider throws a {@link CommandRefusedException} for a command that a process has
   * {@linkplain Step#send sent}, if the command's stream is closed, if an operator discards the
   * command (unless as {@link DiscardMeaning#NEVER_MIND}), or if it is {@linkplain
   * Input.Refusal#isErased erased}. Use it to compensate: a command is either accepted or refused,
   * and never both. A refusal that no function receives parks its process if a later command waits
   * behind it. To let these commands go, pass {@code (step, refusal) -> step}.
   */
  @SuppressWarnings("unchecked") // The rule fits only refusals of this type.
  public <C> ProcessManager<S, E> onRefused(
      Class<C> type, Reaction<S, E, Input.Refusal<C>> reaction) {
    requireNonNull(type, "type");
    requireNonNull(reaction, "reaction");
    Reaction<S, E, Input> typed = (step, input) -> reaction.react(step, (Input.Refusal<C>) input);
    return with(new Rule<>(Input.Refusal.class, "", type, event -> null, typed));
  }

  /**
   * Reacts if a decider accepts a command that a process has {@linkplain Step#send sent}, with or
   * without events. The step is stored in one transaction with these events. The function may
   * therefore also be called for a command that is then refused; that step is not stored.
   */
  public <C> ProcessManager<S, E> onAccepted(Class<C> type, Reaction<S, E, C> reaction) {
    return with(new Rule<>(Input.Event.class, "", type, event -> null, ofPayload(type, reaction)));
  }

  private <T> Reaction<S, E, Input> ofPayload(Class<T> type, Reaction<S, E, T> reaction) {
    requireNonNull(type, "type");
    requireNonNull(reaction, "reaction");
    return (step, input) -> reaction.react(step, type.cast(input.payload()));
  }

  private ProcessManager<S, E> with(Rule<S, E> rule) {
    return new ProcessManager<>(
        core, Stream.concat(rules.stream(), Stream.of(rule)).toList(), commandTypes, options);
  }

  /** The name, which is part of the ids of its streams unless it is {@link #storedAs} another. */
  public String name() {
    return core.name();
  }

  /** The types that the processes store, and that the store's serializer must therefore know. */
  public Set<Class<?>> storedTypes() {
    Set<Class<?>> types = new LinkedHashSet<>(List.of(WorkflowEvent.class));
    types.addAll(appendedTypes());
    options.snapshots().ifPresent(given -> types.add(given.stateType()));
    types.remove(Void.class);
    return types;
  }

  private List<Class<?>> appendedTypes() {
    List<Class<?>> types = new ArrayList<>(List.of(core.eventType()));
    types.addAll(commandTypes);
    rulesFor(Input.Deadline.class).forEach(rule -> types.add(rule.payloadType()));
    types.remove(Void.class);
    return types;
  }

  /** The state of a process without events. */
  public S initialState() {
    return core.initialState();
  }

  /** The state after one of the process's own events. */
  public S evolve(S state, E event) {
    return core.evolve().apply(state, event);
  }

  /** The process that an event belongs to; empty if no function reacts to it. */
  public Optional<String> processIdOf(Input.Event event) {
    return ruleFor(event).map(rule -> rule.processId().apply(event));
  }

  /** Whether one of the functions matches an input. */
  public boolean reactsTo(Input input) {
    return ruleFor(input).isPresent();
  }

  /** The step that results from an input. Stores nothing. */
  public Step<S, E> react(String processId, S state, Input input, Instant time) {
    String sourceId = sourceIdOf(input, processId);
    Step<S, E> step = new Step<>(new Step.Start<>(this, processId, sourceId, time, state));
    Optional<Rule<S, E>> rule = ruleFor(input);
    return rule.isEmpty()
        ? step
        : requireNonNull(
            rule.get().reaction().react(step, input),
            "a function of the process returned null; return the step");
  }

  /** The id of the entity that an input comes from. A deadline comes from the process itself. */
  private static String sourceIdOf(Input input, String processId) {
    if (input instanceof Input.Event event) {
      return event.entityId();
    }
    return input instanceof Input.Refusal<?> refusal ? refusal.target() : processId;
  }

  private Optional<Rule<S, E>> ruleFor(Input input) {
    return rules.stream().filter(rule -> rule.fits(input)).findFirst();
  }

  private Stream<Rule<S, E>> rulesFor(Class<?> kind) {
    return rules.stream().filter(rule -> rule.kind().equals(kind));
  }

  private Stream<Rule<S, E>> entityRules() {
    return rules.stream().filter(rule -> !rule.entityType().isEmpty());
  }

  private boolean isCommand(Object payload) {
    return commandTypes.stream().anyMatch(type -> type.isInstance(payload));
  }

  void requireCommand(Object command) {
    if (!isCommand(command)) {
      throw undeclared("sends", command, "sends");
    }
  }

  void requireDeadline(Object message) {
    if (ruleFor(new Input.Deadline(message)).isEmpty()) {
      throw undeclared("schedules", message, "onDeadline");
    }
  }

  private IllegalArgumentException undeclared(String verb, Object message, String method) {
    return new IllegalArgumentException(
        "process '%s' %s a %s, which it has not declared; name this class in ProcessManager.%s"
            .formatted(name(), verb, message.getClass().getName(), method));
  }

  Definition<S, E> definition() {
    return new Inside();
  }

  private final class Inside implements Definition<S, E> {
    @Override
    public ProcessManager<S, E> manager() {
      return ProcessManager.this;
    }

    @Override
    public Optional<FeedOffset> from() {
      return options.from();
    }

    @Override
    public Optional<Duration> retention() {
      return options.retention();
    }

    @Override
    public List<Class<?>> appendedTypes() {
      return ProcessManager.this.appendedTypes();
    }

    @Override
    public boolean reactsToRefusals() {
      return rulesFor(Input.Refusal.class).findAny().isPresent();
    }

    @Override
    public boolean reactsToAnswers() {
      return reactsToRefusals()
          || rulesFor(Input.Event.class).anyMatch(rule -> rule.entityType().isEmpty());
    }

    @Override
    public String storedName() {
      return options.storedName();
    }

    @Override
    public Optional<StateSnapshots<S>> snapshots() {
      return options.snapshots();
    }

    @Override
    public List<String> inputTypes() {
      return entityRules().map(Rule::inputType).sorted().toList();
    }

    @Override
    public Optional<String> inputTypeOf(Input.Event event) {
      return ruleFor(event).map(Rule::inputType);
    }

    @Override
    public boolean usesEntityIds(String entityType) {
      return entityRules()
          .filter(rule -> rule.entityType().equals(entityType))
          .allMatch(rule -> rule.processId().equals(ENTITY_ID));
    }

    @Override
    public Class<E> eventType() {
      return core.eventType();
    }

    @Override
    public Optional<BiFunction<S, String, S>> evolveErased() {
      return core.evolveErased();
    }

    @Override
    public List<Class<?>> commandTypes() {
      return commandTypes;
    }

    @Override
    public List<String> entityTypes() {
      return entityRules().map(Rule::entityType).distinct().toList();
    }

    @Override
    public boolean isMessage(Object payload) {
      return isCommand(payload) || ruleFor(new Input.Deadline(payload)).isPresent();
    }

    @Override
    public void requireDeadline(Object message) {
      ProcessManager.this.requireDeadline(message);
    }
  }
}
