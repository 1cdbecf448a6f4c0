// SPDX-License-Identifier: Apache-2.0
package io.holdfast.it.costs;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that the test's thread and all later threads allocate, except those of the gates. So
 * the remains of earlier tests do not count.
 */
final class Allocations {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Set<Long> earlierThreads = now().keySet();

  /** By thread. The bytes of this reading itself do not count afterwards. */
  static Map<Long, Long> mark() {
    Map<Long, Long> byThread = now();
    byThread.put(Thread.currentThread().threadId(), THREADS.getCurrentThreadAllocatedBytes());
    return byThread;
  }

  private static Map<Long, Long> now() {
    long[] ids = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(ids);
    Map<Long, Long> byThread = new HashMap<>();
    for (int i = 0; i < ids.length; i++) {
      byThread.put(ids[i], bytes[i]);
    }
    return byThread;
  }

  long kibibytesSince(Map<Long, Long> before) {
    long bytes = 0;
    for (Map.Entry<Long, Long> thread : now().entrySet()) {
      if (counts(THREADS.getThreadInfo(thread.getKey()))) {
        bytes += thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
      }
    }
    return bytes / 1024;
  }

  private boolean counts(@Nullable ThreadInfo thread) {
    return thread != null // It has just ended.
        && !thread.getThreadName().startsWith("tcp-relay-")
        && (!earlierThreads.contains(thread.getThreadId())
            || thread.getThreadName().equals(Thread.currentThread().getName()));
  }
}
