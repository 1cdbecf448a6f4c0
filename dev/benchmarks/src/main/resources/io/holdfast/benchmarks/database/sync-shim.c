// SPDX-License-Identifier: Apache-2.0
// Counts and prolongs the syncs of a process that preloads it. SyncShim compiles it, and shares the file STATE with it.
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile struct {
  int64_t delay_nanos;
  int64_t syncs;
} *state;

__attribute__((constructor)) static void map_state(void) {
  int file = open(STATE, O_RDWR);
  state = mmap(NULL, sizeof *state, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (state == MAP_FAILED) {
    perror(STATE);
    _exit(1);
  }
  close(file);
}

static int prolonged(long result) {
  int error = errno;
  struct timespec rest = {0, state->delay_nanos};
  __atomic_fetch_add(&state->syncs, 1, __ATOMIC_RELAXED);
  while (rest.tv_nsec > 0 && nanosleep(&rest, &rest) != 0 && errno == EINTR) {
  }
  errno = error;
  return result;
}

int fsync(int file) { return prolonged(syscall(SYS_fsync, file)); }

int fdatasync(int file) { return prolonged(syscall(SYS_fdatasync, file)); }

int msync(void *start, size_t bytes, int flags) { return prolonged(syscall(SYS_msync, start, bytes, flags)); }
