/*
 * A preloaded library that kills the process just before a rename or deletion; see CrashPoints.java.
 *
 * CRASH_POINT names a symbolic link, whose target is "COUNT CALL PATTERN". The process is killed at that call on a
 * path that matches the pattern, once it has made COUNT - 1 such calls while the link exists.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void crash_if_due(const char *call, const char *path) {
    static atomic_int matches;
    const char *link = getenv("CRASH_POINT");
    char target[128] = "", fatal_call[128], pattern[128];
    int count;
    if (link != NULL && readlink(link, target, sizeof target - 1) > 0
        && sscanf(target, "%d %s %s", &count, fatal_call, pattern) == 3
        && strcmp(call, fatal_call) == 0 && fnmatch(pattern, path, 0) == 0 && ++matches == count) {
        kill(getpid(), SIGKILL);
    }
}

int rename(const char *from, const char *to) {
    crash_if_due("rename", from);
    return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int unlink(const char *path) {
    crash_if_due("unlink", path);
    return unlinkat(AT_FDCWD, path, 0);
}

int rmdir(const char *path) {
    crash_if_due("rmdir", path);
    return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}
