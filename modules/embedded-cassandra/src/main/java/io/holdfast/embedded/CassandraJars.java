// SPDX-License-Identifier: Apache-2.0
package io.holdfast.embedded;

import io.holdfast.embedded.EmbeddedCassandraException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds Cassandra's jars for a node. */
final class CassandraJars {

  static final String PROPERTY = "holdfast.cassandra.jars";

  private static @Nullable List<Path> ofDistribution;

  private CassandraJars() {}

  /**
   * Finds the jars: those in the folder that the builder chose, else in that of the system
   * property, else those of the distribution.
   */
  static List<Path> find(@Nullable Path chosen) {
    if (chosen != null) {
      return in(chosen.toAbsolutePath());
    }
    String property = System.getProperty(PROPERTY);
    return property == null || property.isBlank()
        ? ofDistribution()
        : in(Path.of(property.strip()).toAbsolutePath());
  }

  private static List<Path> in(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      List<Path> jars = files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
      long versions = jars.stream().filter(CassandraJars::isCassandra).count();
      if (versions != 1) {
        throw new IOException("it has %s versions of Cassandra".formatted(versions));
      }
      return jars;
    } catch (IOException e) {
      throw new EmbeddedCassandraException(
          Reason.FILES,
          "Cannot take Cassandra from %s: %s. Name a folder with cassandra-all and all jars that it needs, with -D%s=<folder> or jars(Path) of the builder."
              .formatted(folder, e, PROPERTY),
          e);
    }
  }

  /** Its name is {@code cassandra-all} in Maven, and {@code apache-cassandra} in a download. */
  private static boolean isCassandra(Path jar) {
    return String.valueOf(jar.getFileName()).matches("(cassandra-all|apache-cassandra)-[0-9].*");
  }

  /** They are looked up and checked only once. */
  private static synchronized List<Path> ofDistribution() {
    List<Path> checked = ofDistribution;
    if (checked == null) {
      checked = new DistributionCache(root(), Distribution.load()).jars();
      ofDistribution = checked;
    }
    return checked;
  }

  private static Path root() {
    String chosen = System.getProperty(DistributionCache.PROPERTY);
    if (chosen != null && !chosen.isBlank()) {
      return Path.of(chosen.strip()).toAbsolutePath();
    }
    String xdg = System.getenv("XDG_CACHE_HOME");
    Path caches =
        xdg != null && !xdg.isBlank()
            ? Path.of(xdg)
            : Path.of(System.getProperty("user.home"), ".cache");
    Path root = caches.resolve("holdfast").resolve("cassandra").toAbsolutePath();
    return isWritable(root) ? root : temporaryRoot();
  }

  private static boolean isWritable(Path folder) {
    try {
      return Files.isWritable(Files.createDirectories(folder));
    } catch (IOException readOnly) {
      return false;
    }
  }

  private static Path temporaryRoot() {
    return Path.of(
        System.getProperty("java.io.tmpdir"),
        "holdfast-cassandra-jars-" + System.getProperty("user.name"));
  }
}
