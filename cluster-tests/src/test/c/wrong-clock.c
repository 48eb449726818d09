/* A preloaded library that sets the wall clock 30 days ahead while the file CLOCK_AHEAD exists. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    const char *path = getenv("CLOCK_AHEAD");
    int result = syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME && path != NULL && access(path, F_OK) == 0) {
        time->tv_sec += 30 * 24 * 3600;
    }
    return result;
}
