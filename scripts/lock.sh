# shellcheck shell=bash
# Runs that start clusters need all cores. Side by side, they would starve each other's nodes.

# Waits for the other runs on this machine, of any user and checkout. The lock lasts until this script and its commands have ended.
lock_machine() {
  # Each user can open and lock a folder in /tmp, but not the file of another user.
  local lock=${QUORUMGATE_TEST_LOCK:-/tmp/quorumgate-tests.lock}
  (umask 022 && mkdir -p "$lock")
  exec 8<"$lock"
  take_lock -n && return
  printf '%s: waiting for another run on this machine, which holds %s\n' "${0##*/}" "$lock" >&2
  take_lock
}

take_lock() { # [-n]
  if command -v flock >/dev/null; then
    flock "$@" 8
  else # macOS
    perl -MFcntl=:flock -e 'exit !flock STDIN, LOCK_EX | (@ARGV ? LOCK_NB : 0)' -- "$@" <&8
  fi
}
