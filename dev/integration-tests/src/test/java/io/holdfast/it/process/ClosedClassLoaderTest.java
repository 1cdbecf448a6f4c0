// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.process;

import static io.holdfast.it.fixtures.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.eventstore.AppendEventInput;
import io.holdfast.eventstore.SingleNode;
import io.holdfast.it.fixtures.Keyspaces;
import io.holdfast.it.fixtures.TestConfig;
import io.holdfast.test.Patience;
import io.holdfast.testkit.CassandraExtension;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An application server closes an application, and then the loader of all its classes. */
@Tag("slow")
@Tag("store")
class ClosedClassLoaderTest {
  @RegisterExtension static final CassandraExtension CASSANDRA = CassandraExtension.shared();
  @RegisterExtension static final Keyspaces KEYSPACES = new Keyspaces();

  /** Public, because the test calls it in another class loader. */
  public static final class Application {
    private Application() {}

    public static void run(String address, String keyspace) {
      try (SingleNode node =
          SingleNode.builder(address, keyspace).settings(TestConfig.PATIENT).start()) {
        get(node.store().append(AppendEventInput.of("Note|17", "Noted", "text")));
      }
    }
  }

  @Test
  void noThreadKeepsTheLoader() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    String address =
        CASSANDRA.contactPoint().getHostString() + ":" + CASSANDRA.contactPoint().getPort();
    String keyspace = KEYSPACES.empty();
    URLClassLoader loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    try (loader) {
      var run =
          loader
              .loadClass(Application.class.getName())
              .getMethod("run", String.class, String.class);
      FutureTask<Object> deployment = new FutureTask<>(() -> run.invoke(null, address, keyspace));
      Thread thread = new Thread(deployment, "deployment");
      thread.setContextClassLoader(loader);
      thread.start();
      deployment.get(Patience.WHOLE_JOB.toSeconds(), TimeUnit.SECONDS);
    }

    // Holdfast's shared threads end last, after half a minute without work.
    await()
        .untilAsserted(
            () -> assertThat(threadsOf(loader)).allMatch(name -> name.startsWith("holdfast-")));
    await().untilAsserted(() -> assertThat(threadsOf(loader)).isEmpty());
  }

  @SuppressWarnings("ReferenceEquality")
  private static List<String> threadsOf(ClassLoader loader) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread ->
            thread.getContextClassLoader() == loader
                || thread.getClass().getClassLoader() == loader)
        .map(Thread::getName)
        .toList();
  }
}
