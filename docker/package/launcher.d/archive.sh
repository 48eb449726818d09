# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# Makes and finds the caches of the JVM: loaded classes, and with Java 25 also method profiles.

# Prints the given options that change the layout of objects, because a cache fits only one layout. ZGC and heaps from 32 GiB
# have no compressed pointers.
layout() {
  (($(given_heap) < 32 << 10)) || echo large heap
  [[ $given != *-XX:* ]] || grep -oE -e '-XX:(\+UseZGC|-UseCompressedOops|-UseCompactObjectHeaders)' <<<"$given" || true
}

# Sets $archive to where the cache for a kind of start is, or may be made.
# The JVM rejects a cache if a jar has another time, as after "cp -r". The name for commands has that time, so they make a
# new cache. The name for nodes has the checksum of the jar, so they pass on the old one, and "doctor" can say that it is rejected.
# Fails if the user has decided on caches, because Java 25 does not start with one of these options and a cache of ours.
find_archive() {
  local release directory name
  [[ ! $given =~ [[:space:]]-(Xshare:|XX:(AOT(Mode|Cache|Configuration)|SharedArchiveFile|SharedClassListFile|DumpLoadedClassList|ArchiveClassesAtExit)) ]] || return 1
  release=$(resolve "$java") && release=${release%/bin/java}/release
  [[ -r $release ]] || return 1
  name=classes-$({ cat "$release"; layout; } | cksum)
  if [[ $1 == node ]]; then
    name+=-$(cksum <"$jar")
  else
    name=cli-$name-$(stat -c %s-%Y "$jar" 2>/dev/null || stat -f %z-%m "$jar")
  fi
  [[ -d $home/cache ]] || mkdir -m 755 "$home/cache" 2>/dev/null || true
  for directory in "$home/cache" ${CACHE_DIRECTORY:+"$CACHE_DIRECTORY"}; do
    archive=$directory/${name// /-}
    [[ ! -r $archive && ! -w $directory ]] || return 0
  done
  return 1
}

# Runs a main class with its arguments. At its end, the JVM writes the cache. If that fails, $failure says why.
make_archive() {
  local write=(-XX:ArchiveClassesAtExit="$archive.$$")
  ((java_version < 25)) || write=(-XX:AOTCacheOutput="$archive.$$" "$portable")
  node='' failure='there is no temporary directory'
  work=$(mktemp -d) || return 1
  # If the script is stopped meanwhile, it leaves no files.
  trap '[[ -z $node ]] || kill -KILL "$node" 2>/dev/null && wait "$node" 2>/dev/null || true; rm -rf "$work" "$archive.$$"{,.config}' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  # Only the real node reports to systemd that it is ready.
  env -u NOTIFY_SOCKET "$java" "${jvm[@]}" "${write[@]}" -cp "$(class_path)" "${@/#FOLDER/$work/data}" >"$work/log" 2>&1 &
  node=$!
  wait "$node" || true
  failure=$(grep -m 1 'training run failed' "$work/log") || [[ -f $archive.$$ ]] || failure="the JVM wrote no cache: $(tail -n 1 "$work/log")"
  if [[ -z $failure ]]; then
    find "${archive%/*}" -maxdepth 1 -name "$(basename "${archive%-*-*}")*" ! -name "${archive##*/}*" -delete # those of earlier jars
    chmod a+r "$archive.$$"
    mv "$archive.$$" "$archive"
  fi
  rm -rf "$work" "$archive.$$"{,.config}
  trap - EXIT INT TERM
  [[ -z $failure ]]
}

# Java 25 would put machine code for the builder's processor into a cache, and die of it on one with fewer features (JDK-8388703).
portable=-XX:-AOTAdapterCaching

# The endpoints are those of the environment: what an answer needs is loaded too, if there is one.
train_command() { make_archive dev.quorumgate.app.Main status "--timeout=$((2 + $1))s"; } # EXTRA_SECONDS

train_node() { make_archive dev.quorumgate.app.TrainingRun FOLDER "$1"; } # ROUNDS of 2,500 requests

# "quorumgate prepare". Only the optimizing compiler records profiles, and only Java 25 keeps them. Older versions gain too little
# for the memory that a node's cache takes.
prepare() {
  options command
  find_archive command || die "cannot create an AOT cache: $home/cache must be writable, and the JVM options must not name another cache"
  [[ -w ${archive%/*} ]] || { say "the caches in $home are kept, because it is not writable"; return 0; }
  say "preparing fast starts of commands"
  train_command 120 || die "$failure" # a command that times out on a busy machine may exit before its cache is written
  ((java_version >= 25)) || [[ ${QUORUMGATE_CLASS_ARCHIVE:-} == true ]] || return 0
  is_batch=yes QUORUMGATE_PROFILE=throughput options node
  find_archive node
  say "training the AOT cache of a node; this takes a minute or two, and longer on a busy machine"
  train_node $((java_version < 25 ? 0 : 6)) || die "$failure" # a longer run makes the cache larger, and all of it stays in memory
  touch -r "$jar" "$archive" # for has_trained_cache
}

# Sets $jvm to the options for a kind of start, with its cache if there is one. A command makes its own at the first use. A node
# does so only on request, and first checks its flags and addresses, so that a mistake is reported at once.
with_archive() {
  local kind=$1 is_asked=${QUORUMGATE_CLASS_ARCHIVE:-}
  shift
  options "$kind"
  if [[ $kind == node ]]; then
    [[ ${is_asked:-true} =~ ^(true|false)$ ]] || say "QUORUMGATE_CLASS_ARCHIVE: expected true or false, got '$is_asked'; it has no effect"
    [[ $is_asked == true || ($is_asked != false && $profile != small) ]] || return 0
  fi
  if ! find_archive "$kind"; then
    [[ $kind-$is_asked != node-true ]] || say "QUORUMGATE_CLASS_ARCHIVE has no effect; run 'quorumgate prepare' with it as the owner of $home"
    return 0
  fi
  if [[ ! -f $archive ]]; then
    [[ $kind == command || $is_asked == true ]] || return 0
    if [[ $kind == node && $# -gt 0 ]]; then
      [[ $1 != serve ]] || shift
      "$java" "${jvm[@]}" -cp "$(class_path)" dev.quorumgate.app.Main serve --check=addresses "$@" || exit
    fi
    say "preparing fast starts with this JVM, once"
    "train_$kind" 0 || { say "$failure; starts will take longer"; return 0; }
  fi
  # A cache that does not fit is no error: the JVM starts without it, and "doctor" says so. The options for the log come first, so
  # that they do not turn off one that QUORUMGATE_JAVA_OPTS asks for.
  if ((java_version < 25)); then
    jvm=("-XX:SharedArchiveFile=$archive" -Xlog:disable '-Xlog:all=error,cds*=off:stderr' "${jvm[@]}")
  else
    jvm=("-XX:AOTCache=$archive" -Xlog:disable '-Xlog:all=error,cds*=off,aot*=off:stderr' "${jvm[@]}" "$portable")
  fi
}
