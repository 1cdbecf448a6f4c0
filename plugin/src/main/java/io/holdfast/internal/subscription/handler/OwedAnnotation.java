// SPDX-License-Identifier: Apache-2.0
package io.holdfast.internal.subscription.handler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * An annotation in the offset that a transactional handler stores: "the offset has passed these
 * events, but the database lacks their effects". The transaction that passes a parked event adds
 * it, and the one that applies it takes it out. So each backup of the database says what it is
 * owed. Immutable.
 *
 * <p>For example, {@code 4#owed:n,a:7-9,b:1/X} is the offset {@code 4/X}, with events 7–9 of stream
 * "a", and event 1 of "b". Streams are URL-encoded. With {@code u} in place of {@code n}, the
 * offset is {@code X}. Earlier releases skip the annotation as a comment of the {@link OffsetText}.
 * A {@link Receipt} may follow it.
 *
 * <p>If the events do not fit, the annotation is the end of a log of changes. A full text becomes a
 * page in Cassandra, and the next text begins with its id. So {@code ~2.HASH,c:4,!a:7} has the
 * events of two pages, with event 4 of "c", and without event 7 of "a". A page is stored before an
 * offset names it, and never changes. Therefore a text means the same whenever it is restored.
 *
 * @param pages the texts before this one, by id
 * @param entries the length of the log
 */
public record OwedAnnotation(
    String text, OwedEvents events, Map<String, String> pages, int entries) {
  public static final OwedAnnotation NONE = new OwedAnnotation("", OwedEvents.NONE, Map.of(), 0);

  /** Handlers expect offsets of "some thousand characters". One entry always fits. */
  private static final int MAX_LENGTH = 3_000;

  private static final int MAX_STREAMS = MAX_LENGTH / "a:1,".length();

  // URL-encoding leaves neither of these in a stream.
  private static final String PAGE = "~";
  private static final String REMOVED = "!";

  private static final Pattern ANNOTATED =
      Pattern.compile("(?<head>[^/]*)#owed:(?<form>[nu]),(?<text>[^/]*)/(?<offset>.*)");

  /** The change that one transaction makes. No event is in both sets. */
  public record Change(OwedEvents added, OwedEvents removed) {
    public static final Change NONE = adding(OwedEvents.NONE);

    public static Change adding(OwedEvents events) {
      return new Change(events, OwedEvents.NONE);
    }

    public static Change removing(OwedEvents events) {
      return new Change(OwedEvents.NONE, events);
    }
  }

  /** The text of an offset's annotation; an empty string if it has none. */
  public static String textIn(Optional<String> stored) {
    Matcher annotated = ANNOTATED.matcher(Receipt.without(stored).orElse(""));
    return annotated.matches() ? annotated.group("text") : "";
  }

  /** The offset without this annotation, and without a receipt. */
  public static Optional<String> withoutAnnotations(Optional<String> stored) {
    Optional<String> offset = Receipt.without(stored);
    Matcher annotated = ANNOTATED.matcher(offset.orElse(""));
    if (!annotated.matches()) {
      return offset;
    }
    String head = annotated.group("form").equals("n") ? annotated.group("head") + "/" : "";
    return Optional.of(head + annotated.group("offset"));
  }

  /**
   * Adds this annotation to an offset that has none. An annotation must follow a number of
   * instances.
   */
  public String addTo(String offset, int instances) {
    if (text.isEmpty()) {
      return offset;
    } else if (OffsetText.parse(Optional.of(offset)).instances() == OffsetText.ANY) {
      return "%s#owed:u,%s/%s".formatted(instances, text, offset);
    }
    int slash = offset.indexOf('/');
    return "%s#owed:n,%s%s".formatted(offset.substring(0, slash), text, offset.substring(slash));
  }

  /** Parses a text. It gets each page by its id, or an empty string if the page is lost. */
  public static CompletionStage<OwedAnnotation> read(
      String text, Function<String, CompletionStage<String>> readPage) {
    Map<String, String> pages = new HashMap<>();
    Deque<String> log = new ArrayDeque<>(List.of(text));
    Function<String, CompletionStage<String>> prependPage =
        id ->
            readPage
                .apply(id)
                .thenApply(page -> {
                  pages.put(id, page);
                  log.addFirst(page);
                  return page;
                });
    CompletionStage<String> oldest = completedFuture(text);
    for (int i = 0; i < pagesBefore(text); i++) {
      oldest =
          oldest.thenCompose(next ->
              next.isEmpty()
                  ? completedFuture(next)
                  : prependPage.apply(next.substring(0, next.indexOf(','))));
    }
    return oldest.thenApply(first -> parse(log, pages));
  }

  private static int pagesBefore(String text) {
    return text.startsWith(PAGE) ? Integer.parseInt(text.substring(1, text.indexOf('.'))) : 0;
  }

  private static OwedAnnotation parse(Deque<String> log, Map<String, String> pages) {
    Map<String, Set<Long>> found = new HashMap<>();
    String[] entries = String.join(",", log).split(",", -1);
    for (String entry : entries) {
      if (entry.isEmpty() || entry.startsWith(PAGE)) {
        continue;
      }
      boolean isRemoved = entry.startsWith(REMOVED);
      String[] fields = entry.substring(isRemoved ? 1 : 0).split(":", -1);
      String[] ends = fields[1].split("-", -1);
      Set<Long> listed =
          found.computeIfAbsent(URLDecoder.decode(fields[0], UTF_8), stream -> new TreeSet<>());
      LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]))
          .forEach(isRemoved ? listed::remove : listed::add);
    }
    return new OwedAnnotation(
        log.getLast(), OwedEvents.of(found), pages, entries.length - pages.size());
  }

  /** The annotation after a change. Store its new pages before its text. */
  public OwedAnnotation after(Change change) {
    OwedEvents added = change.added().filter((stream, version) -> !events.has(stream, version));
    OwedEvents removed = change.removed().filter(events::has);
    if (added.isEmpty() && removed.isEmpty()) {
      return this;
    }
    OwedEvents next = events.plus(added).minus(removed);
    if (next.byStream().size() <= MAX_STREAMS) {
      List<String> all = entriesOf("", next);
      String whole = String.join(",", all);
      if (whole.length() <= MAX_LENGTH) {
        return new OwedAnnotation(whole, next, Map.of(), all.size());
      }
    }
    // A new log begins with the events before the change, so transactions that fail share pages.
    boolean isMostlyObsolete = entries > 2 * events.size();
    return (isMostlyObsolete ? NONE.append(entriesOf("", events), events) : this)
        .append(entriesOf("", added), next)
        .append(entriesOf(REMOVED, removed), next);
  }

  private OwedAnnotation append(List<String> further, OwedEvents result) {
    Map<String, String> all = new HashMap<>(pages);
    String last = text;
    for (String entry : further) {
      if (!last.isEmpty() && last.length() + entry.length() >= MAX_LENGTH) {
        String id = idOf(last);
        all.put(id, last);
        last = id;
      }
      last = last.isEmpty() ? entry : last + "," + entry;
    }
    return new OwedAnnotation(last, result, all, entries + further.size());
  }

  private static String idOf(String page) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(page.getBytes(UTF_8));
      return PAGE + (pagesBefore(page) + 1) + "." + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks SHA-256", e);
    }
  }

  /** One entry per run of consecutive versions. */
  private static List<String> entriesOf(String sign, OwedEvents events) {
    List<String> entries = new ArrayList<>();
    for (String stream : events.streams()) {
      String prefix = sign + URLEncoder.encode(stream, UTF_8) + ":";
      long[] listed = events.versionsOf(stream).stream().mapToLong(Long::longValue).toArray();
      int first = 0;
      for (int i = 0; i < listed.length; i++) {
        if (i + 1 == listed.length || listed[i + 1] != listed[i] + 1) {
          entries.add(prefix + listed[first] + (i == first ? "" : "-" + listed[i]));
          first = i + 1;
        }
      }
    }
    return entries;
  }
}
