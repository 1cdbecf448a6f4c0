// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.builds;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.feed.FeedFilter;
import io.holdfast.feed.FeedFilter.SliceRange;
import io.holdfast.internal.eventstore.codec.TypeSelection;
import io.holdfast.internal.subscriptionstore.SubscriptionStore.Subscription;
import io.holdfast.serialization.TypeChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One version of the application, as far as a subscription is concerned: the events that it selects
 * and can decode. In a rolling deployment, an old node would skip an event that only the new filter
 * selects. So the subscription's row stores one build, and only its nodes handle events. {@code
 * HostingRule} chooses that build with the comparisons here.
 *
 * @param id the same for builds that agree in all other components but the sources
 * @param filter see {@link FeedFilter#conditions}
 * @param types a hash for each version of each known type. Hashes keep the often-read row small
 * @param keepsOrder whether a parked event holds back the later ones of its stream
 * @param sources the stored types that upcasters may convert to those of the filter
 */
public record Build(
    String id,
    String service,
    Map<String, Set<String>> filter,
    SliceRange slices,
    Set<String> types,
    boolean keepsOrder,
    Set<String> sources) {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
  static final String EXCEPTED = "exceptStream"; // the condition that lists streams to leave out
  private static final int SHORT_HASH_LENGTH = 10;

  /** The state of the node that has stored a build. */
  public enum Phase {
    /** The node is no member of a cluster yet, so other nodes cannot ask it. */
    JOINING,
    /** The node is a member. */
    UP,
    /** The node has stopped, as the last member with this build. */
    STOPPED
  }

  /**
   * The content of the column {@code build}: the build's id, a space, and this record as JSON.
   *
   * @param node the address of the node that has written it
   * @param token new with each write, so that a conditional write fails after any other one
   * @param lineage the order in which builds have run the subscription
   * @param hasLedger whether the handler is a {@code LedgerStore}
   * @param refusesSkipping whether a reset that might skip events must be forced
   * @param storesOffsets whether the handler stores them; null if an earlier release has written
   *     this
   * @param request the row of the request that nodes should look at; 0 if there is none
   * @param hasSkips whether an operator has asked for a skip. An earlier release forgets that
   * @param keepsNoPersonalData whether the handler needs no callback for erasures. An earlier
   *     release forgets that, too
   * @param readsActors whether it gets only the events of persistent actors; null if unknown
   */
  public record Stored(
      Build build,
      String node,
      Phase phase,
      UUID token,
      BuildHistory lineage,
      boolean hasLedger,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refusesSkipping,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean storesOffsets,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int request,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasSkips,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsNoPersonalData,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean readsActors) {

    /** The same build after an operator's change. */
    public Stored with(UUID newToken, BuildHistory newLineage, int newRequest, boolean isSkip) {
      return new Stored(
          build,
          node,
          phase,
          newToken,
          newLineage,
          hasLedger,
          refusesSkipping,
          storesOffsets,
          newRequest,
          hasSkips || isSkip,
          keepsNoPersonalData,
          readsActors);
    }

    /** Whether the other build is a step back, and so must wait until this one has no nodes. */
    public boolean outranks(Build other) {
      boolean otherLacksSomething = !other.covers(build);
      // If each has something that the other lacks, the order in which they have run decides.
      return otherLacksSomething && (build.covers(other) || lineage.cameBefore(other, build));
    }

    /** Empty if the subscription's row names no build. */
    public static Optional<Stored> in(Subscription definition) {
      return Optional.ofNullable(definition.build()).map(Stored::parse);
    }

    public static Stored parse(String text) {
      try {
        return JSON.readValue(text.substring(text.indexOf(' ') + 1), Stored.class);
      } catch (JsonProcessingException e) {
        throw new IllegalStateException(
            "the column subscriptions.build is damaged; set it to null: " + text, e);
      }
    }

    public String text() {
      return build.id() + " " + JSON.valueToTree(this);
    }
  }

  public static Build of(
      String service,
      FeedFilter filter,
      Map<String, Integer> knownTypes,
      List<TypeChange> changes,
      boolean keepsOrder) {
    Set<String> wanted = filter.eventTypes();
    Set<String> types = new TreeSet<>();
    knownTypes.forEach((type, highest) -> {
      if (wanted.isEmpty() || wanted.contains(type)) {
        for (int version = 1; version <= highest; version++) {
          types.add(typeHash(type, version));
        }
      }
    });
    SliceRange slices = filter.sliceRange();
    List<Object> identity =
        List.of(service, filter.conditions(), slices.min(), slices.max(), types, keepsOrder);
    FeedFilter beforeUpcasting = TypeSelection.of(changes, filter).stored(filter);
    return new Build(
        hash(JSON.valueToTree(identity).toString()),
        service,
        filter.conditions(),
        slices,
        types,
        keepsOrder,
        new TreeSet<>(beforeUpcasting.eventTypes()));
  }

  boolean knows(String type, int version) {
    return types.contains(typeHash(type, version));
  }

  static String typeHash(String type, int version) {
    return shortHash(version + " " + type);
  }

  String shortId() {
    return shortHash(id);
  }

  /** The same for builds with the same filter. */
  String filterId() {
    Map<String, Set<String>> sorted = new TreeMap<>();
    filter.forEach((name, values) -> sorted.put(name, new TreeSet<>(values)));
    return shortHash(JSON.valueToTree(List.of(sorted, slices.min(), slices.max())).toString());
  }

  private static String shortHash(String text) {
    return hash(text).substring(0, SHORT_HASH_LENGTH);
  }

  private static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().replace("-", "");
  }

  /** Whether this build may run the subscription: the row names it, or names none. */
  public boolean countsIn(Subscription definition) {
    String stored = definition.build();
    return stored == null || stored.startsWith(id);
  }

  /** Whether this build gets and knows all events of the other, and keeps order if that does. */
  public boolean covers(Build other) {
    return selectsAllOf(other)
        && types.containsAll(other.types)
        && (keepsOrder || !other.keepsOrder);
  }

  /** Whether this build covers the other one, and more. */
  public boolean exceeds(Build other) {
    return covers(other) && !other.covers(this);
  }

  private boolean selectsAllOf(Build other) {
    return slices.min() <= other.slices.min()
        && slices.max() >= other.slices.max()
        && filter.keySet().stream().allMatch(condition -> allowsAllOf(other, condition));
  }

  /** A condition lists the allowed values, and an absent one allows all. Only EXCEPTED excludes. */
  private boolean allowsAllOf(Build other, String name) {
    return name.equals(EXCEPTED)
        ? other.values(name).containsAll(values(name))
        : other.filter.containsKey(name) && values(name).containsAll(other.values(name));
  }

  /** The filter for a reader without the application's upcasters. */
  public FeedFilter ofStoredEvents() {
    FeedFilter all = FeedFilter.all().slices(slices.min(), slices.max());
    all = narrowed(all, values("entityType"), (before, types) -> before.entityType(types[0]));
    all = narrowed(all, values("category"), FeedFilter::category);
    all = narrowed(all, values("tag"), FeedFilter::tag);
    all = narrowed(all, sources, (before, types) -> before.eventType(types));
    for (String stream : values(EXCEPTED)) {
      all = all.exceptStream(stream);
    }
    return all;
  }

  private static FeedFilter narrowed(
      FeedFilter filter, Set<String> values, BiFunction<FeedFilter, String[], FeedFilter> narrow) {
    return values.isEmpty() ? filter : narrow.apply(filter, values.toArray(String[]::new));
  }

  Set<String> values(String condition) {
    return filter.getOrDefault(condition, Set.of());
  }

  public boolean hasFilterOf(Build other) {
    return filter.equals(other.filter) && slices.equals(other.slices);
  }

  @Override
  public String toString() {
    return "service '%s' with the filter %s".formatted(service, filter);
  }
}
