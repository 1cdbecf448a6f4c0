// SPDX-License-Identifier: Apache-2.0
package io.holdfast.cli.stream;

import io.holdfast.cli.common.Answers;
import io.holdfast.cli.common.ExitCode;
import io.holdfast.cli.common.LocalNode;
import io.holdfast.cli.common.Printable;
import io.holdfast.cli.common.TimeArgument;
import io.holdfast.eventstore.RejectedException;
import io.holdfast.eventstore.decider.CommandService;
import io.holdfast.eventstore.decider.Decided;
import io.holdfast.eventstore.decider.StreamDecider;
import io.holdfast.internal.eventstore.StoreBuilder;
import io.holdfast.internal.fence.StreamOwnership;
import io.holdfast.serialization.JsonEventSerializer;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Calls {@link CommandService#loadAt} with classes of the application. */
@Command(
    name = "state",
    description =
        "Shows a decider's state at a version or a time. Runs the decider and the serializer of your service.")
final class StateCommand extends OneStreamCommand {
  private record Shown(String streamId, long version, Object state) {}

  static final class Serialization {
    @Option(
        names = "--events",
        required = true,
        paramLabel = "CLASS",
        description = "The type of the events, for the default serializer. May be repeated.")
    List<String> events = new ArrayList<>();

    @Option(
        names = "--setup",
        required = true,
        paramLabel = "CLASS",
        description = "A Consumer<EventStoreBuilder> that sets the serializer and the encryption.")
    @Nullable String setup;
  }

  @Option(
      names = "--at",
      paramLabel = "VERSION|TIME",
      description = "A version, or a time " + TimeArgument.FORMS + " (default: now).")
  private @Nullable String at;

  @Option(
      names = "--class-path",
      paramLabel = "PATH",
      split = "${sys:path.separator}",
      description = "Jars and folders with the classes of the service. May be repeated.")
  private List<Path> classPath = new ArrayList<>();

  @Option(
      names = "--decider",
      required = true,
      paramLabel = "CLASS",
      description = "A StreamDecider with a no-argument constructor.")
  private String decider = "";

  @ArgGroup(multiplicity = "1")
  private Serialization serialization = new Serialization();

  @Override
  int run(LocalNode node, StreamOwnership owner) {
    try (URLClassLoader classes = openClassPath()) {
      Decided<Object, Object> past = Answers.get(load(service(node, classes)), Answers.NO_TIMEOUT);
      print(
          new Shown(id(), past.version(), past.state()),
          out ->
              out.println(
                  Printable.of(
                      "%s at version %s: %s".formatted(id(), past.version(), past.state()))));
      return ExitCode.FINE;
    } catch (RejectedException | ClassCastException e) {
      return absent(String.valueOf(e.getMessage()));
    } catch (CommandLine.TypeConversionException e) {
      throw new IllegalArgumentException("--at: " + e.getMessage(), e);
    } catch (IOException | ReflectiveOperationException | LinkageError e) {
      throw new IllegalArgumentException(
          "A class cannot be used: %s. Check --class-path and the full name. The class needs a constructor without parameters."
              .formatted(e.getCause() == null ? e : e.getCause()),
          e);
    }
  }

  private URLClassLoader openClassPath() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path path : classPath) {
      urls.add(path.toRealPath().toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), getClass().getClassLoader());
  }

  private CompletionStage<Decided<Object, Object>> load(CommandService<?, Object, Object> service) {
    if (at == null) {
      return service.loadAt(id(), Instant.MAX);
    }
    return at.matches("[0-9]{1,18}")
        ? service.loadAt(id(), Long.parseLong(at))
        : service.loadAt(id(), new TimeArgument().convert(at));
  }

  // A wrong type of events fails in the decider. Any decider and any readable class must work.
  @SuppressWarnings("unchecked")
  private CommandService<?, Object, Object> service(LocalNode node, ClassLoader classes)
      throws ReflectiveOperationException {
    StoreBuilder store = StoreBuilder.readOnly(Adapter.toTyped(node.system()));
    JsonEventSerializer.Builder json = JsonEventSerializer.lossless().allowJackson3Annotations();
    for (String name : serialization.events) {
      json.register(classes.loadClass(name));
    }
    store.serializer(json.build());
    if (serialization.setup != null) {
      create(classes.loadClass(serialization.setup), Consumer.class).accept(store);
    }
    StreamDecider<Object, Object, Object> logic =
        create(classes.loadClass(decider), StreamDecider.class);
    return CommandService.of(
        store.config(node.reads().keyspace().store()).start(), logic, Object.class);
  }

  private static <T> T create(Class<?> found, Class<T> type) throws ReflectiveOperationException {
    if (!type.isAssignableFrom(found)) {
      throw new IllegalArgumentException(
          "%s must implement %s.".formatted(found.getName(), type.getName()));
    }
    Constructor<?> constructor = found.getDeclaredConstructor();
    constructor.setAccessible(true);
    return type.cast(constructor.newInstance());
  }
}
