# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# Makes and finds the archives of classes, with which commands start twice as fast.

# Prints the given options that change the layout of objects, because an archive fits only one layout. ZGC and heaps from 32 GiB
# have no compressed pointers.
layout() {
  (($(given_mebibytes '-Xmx|-XX:MaxHeapSize=') < 32 << 10)) || echo large heap
  [[ $given != *-XX:* ]] || grep -oE -e '-XX:(\+UseZGC|-UseCompressedOops|-UseCompactObjectHeaders)' <<<"$given" || true
}

# The classes as the JVM keeps them once they are loaded, which halves the time of each start. Good for one build of the JVM and
# one of the gateway: Java 25 has been seen to go on with the classes of a jar that was replaced since. A JVM that cannot use it
# starts without. Sets where one is, or may be made: beside what is run, or else where systemd lets a service keep such things.
find_archive() {
  local prefix=classes release folder
  [[ $1 == node ]] || prefix=cli-classes
  release=$(resolve "$java") && release=${release%/bin/java}/release
  [[ -r $release ]] || return 1
  for folder in "$home" ${CACHE_DIRECTORY:+"$CACHE_DIRECTORY"}; do
    archive=$folder/$prefix-$({ cat "$release"; layout; } | cksum | tr ' ' -)-$(stat -c %s-%Y "$jar" 2>/dev/null || stat -f %z-%m "$jar")
    [[ ! -r $archive && ! -w $folder ]] || return 0
  done
  return 1
}

# Starts, uses and stops a separate cluster, or runs a command. At the end, the JVM writes the classes that it has loaded.
make_archive() {
  work=$(mktemp -d) node=
  # If the script is stopped meanwhile, it leaves no files.
  trap '[[ -z $node ]] || kill -KILL "$node" 2>/dev/null && wait "$node" 2>/dev/null || true; rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  : >"$work/log"
  say "preparing fast starts with this JVM, once"
  "use_$kind"
  find "${archive%/*}" -maxdepth 1 -name "$(basename "${archive%-*-*}")*" ! -name "${archive##*/}*" -delete # those of earlier jars
  [[ -f $work/archive ]] && mv "$work/archive" "$archive.$$" && mv "$archive.$$" "$archive" || say "that failed ($(grep -v WARNING "$work/log" | tail -n 1)); starts will take longer"
  rm -rf "$work"
  trap - EXIT INT TERM
}

# The endpoints are those of the environment: what an answer needs is loaded too, if there is one.
use_verb() {
  "$java" "${jvm[@]}" "$write_archive=$work/archive" -cp "$(class_path)" dev.quorumgate.app.Main status \
    --timeout=2s >"$work/log" 2>&1 || true
}

use_node() {
  # Only the real node reports to systemd that it is ready.
  env -u NOTIFY_SOCKET "$java" "${jvm[@]}" -XX:TieredStopAtLevel=1 "$write_archive=$work/archive" -cp "$(class_path)" \
    dev.quorumgate.app.TrainingRun "$work/data" 0 >"$work/log" 2>&1 &
  node=$!
  wait "$node" || say "$(grep -m 1 'training run failed' "$work/log" || echo 'the training run failed'); nodes will take longer to start"
}

# Gives the JVM the archive for such a start, and makes the archive if there is none. Before that, the flags and addresses of a node are
# checked, so that a mistake is reported at once.
with_archive() {
  kind=$1
  shift
  write_archive=-XX:ArchiveClassesAtExit read_archive=-XX:SharedArchiveFile no_archive_log='cds*=off'
  # Newer JVMs also keep profiles and how classes are linked.
  ((java_version < 25)) || write_archive=-XX:AOTCacheOutput read_archive=-XX:AOTCache no_archive_log='cds*=off,aot*=off'
  options "$kind"
  # All of an archive stays in memory, also the classes that a node never uses.
  [[ $kind != node || ${QUORUMGATE_CLASS_ARCHIVE:-} == true ]] || return 0
  # The user has decided on archives. Java 25 does not start if it gets one of these options and an archive of ours.
  [[ ! $given =~ [[:space:]]-(Xshare:|XX:(AOT(Mode|Cache|Configuration)|SharedArchiveFile|SharedClassListFile|DumpLoadedClassList|ArchiveClassesAtExit)) ]] || return 0
  if ! find_archive "$kind"; then
    [[ $kind != node ]] || say "QUORUMGATE_CLASS_ARCHIVE has no effect, because $home is not writable; run 'quorumgate prepare' with it as the owner"
    return 0
  fi
  if [[ ! -f $archive ]]; then
    if [[ $kind == node && $# -gt 0 ]]; then
      [[ $1 != serve ]] || shift
      "$java" "${jvm[@]}" -cp "$(class_path)" dev.quorumgate.app.Main serve --check=addresses "$@" || exit
    fi
    make_archive
  fi
  # An archive that does not fit is no error: the JVM starts without it. These options come first, so that they do not turn off a log
  # that QUORUMGATE_JAVA_OPTS asks for.
  jvm=("$read_archive=$archive" -Xlog:disable "-Xlog:all=error,$no_archive_log:stderr" "${jvm[@]}")
}
