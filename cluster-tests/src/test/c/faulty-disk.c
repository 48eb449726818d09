/*
 * A preloaded library that makes fsync and fdatasync wait, fail or do nothing; see FaultyDisks.java.
 *
 * FAULTY_DISK names a symbolic link. Its target is the delay in milliseconds, or one of the constants below. Without
 * the link, the disk is healthy. Reading a link needs no file descriptor.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { FAIL = -1, SKIP = -2 };

static long long delay_millis(void) {
    const char *path = getenv("FAULTY_DISK");
    char target[32] = "";
    return path != NULL && readlink(path, target, sizeof target - 1) > 0 ? atoll(target) : 0;
}

static long long now_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static int faulty(long call, int fd) {
    long long begun = now_millis(), delay;
    /* The link is read again and again, so that healing also ends the calls that wait. */
    while ((delay = delay_millis()) > now_millis() - begun) {
        usleep(10000);
    }
    if (delay == FAIL) {
        errno = EIO;
        return -1;
    }
    return delay == SKIP ? 0 : syscall(call, fd);
}

int fsync(int fd) { return faulty(SYS_fsync, fd); }

int fdatasync(int fd) { return faulty(SYS_fdatasync, fd); }
