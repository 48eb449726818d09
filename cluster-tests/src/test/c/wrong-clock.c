/* A preloaded library that sets the wall clock one second ahead for each byte in the file CLOCK_AHEAD. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    const char *path = getenv("CLOCK_AHEAD");
    struct stat file;
    int result = syscall(SYS_clock_gettime, clock, time);
    if (result == 0 && clock == CLOCK_REALTIME && path != NULL && stat(path, &file) == 0) {
        time->tv_sec += file.st_size;
    }
    return result;
}
