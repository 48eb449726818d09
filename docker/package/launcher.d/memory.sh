# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# Fits the heap to the memory. It adds to $jvm what the options in $given leave open.
maxima='-Xmx|MaxHeapSize|MaxRAM|RAMPercentage'

# Sets $control_groups to the directories of this process's control group for a controller, followed by those of its ancestors.
find_control_groups() {
  local controllers path
  control_groups=()
  [[ -r /proc/self/cgroup ]] || return 0
  while IFS=: read -r _ controllers path; do
    [[ -z $controllers || ,$controllers, == *,"$1",* ]] || continue
    path=/sys/fs/cgroup/$controllers$path
    while [[ $path == /sys/fs/cgroup* ]]; do
      control_groups+=("$path")
      path=${path%/*}
    done
  done </proc/self/cgroup
}

# Sets $memory to the MiB that this process may use: those of the machine, or the lowest limit of its control groups; 0 if unknown.
# Sets $is_own if that limit is the one of its own group, and not one that it shares with other groups.
find_memory() {
  local directory file limit is_nearest=yes
  memory=0 is_own=
  [[ -r /proc/meminfo && -r /proc/self/cgroup ]] && read -r _ memory _ </proc/meminfo || return 0
  memory=$((memory * 1024))
  find_control_groups memory
  for directory in "${control_groups[@]}"; do
    for file in "$directory"/memory.{max,limit_in_bytes}; do
      [[ -r $file ]] && read -r limit <"$file" || continue
      if [[ $limit =~ ^[1-9][0-9]*$ ]] && ((limit < memory)); then
        memory=$limit is_own=$is_nearest
      fi
      is_nearest=
    done
  done
  memory=$((memory >> 20))
}

is_memory_small() { ((memory > 0 && memory < 500)); }

# Prints the size in the last given option that has one of these names, in whole MiB; 0 if there is none.
given_mebibytes() {
  local unit=0 bytes=0
  if [[ $given =~ .*($1)([1-9][0-9]*)([kKmMgGtT]?)[[:space:]] ]]; then
    case ${BASH_REMATCH[3]} in [kK]) unit=10 ;; [mM]) unit=20 ;; [gG]) unit=30 ;; [tT]) unit=40 ;; esac
    bytes=$((BASH_REMATCH[2] << unit))
  fi
  echo $(((bytes + (1 << 20) - 1) >> 20))
}

given_heap() { given_mebibytes '-Xmx|-XX:MaxHeapSize='; }

# Java gives the heap a quarter of the memory. In a container, it gets three fifths of what exceeds 170 MiB instead. The rest is for the JVM
# and for a command beside it. The option is left out if the heap would have at most $1 MiB.
limit_heap() {
  local heap initial
  [[ -n $is_own ]] || is_memory_small || return 0
  heap=$(((memory - 170) * 3 / 5)) initial=$(given_mebibytes '-Xms|InitialHeapSize=|MinHeapSize=')
  heap=$((heap < 48 ? 48 : heap > 31 << 10 ? 31 << 10 : heap)) # from 32 GiB on, pointers would be twice as large
  [[ $given =~ $maxima ]] || ((heap <= $1)) || jvm+=("-Xmx$((initial > heap ? initial : heap))m")
}

# The heap begins small; see HeapSizer. On a large machine, G1 would take a gigabyte to save 2 % of the time, so it is made to
# grow as it would with 8 GiB.
fit_heap() {
  local ratio chosen
  [[ $given =~ -Xms|(Initial|Min)(HeapSize|RAMPercentage) ]] || jvm+=(-Xms24m)
  # A JVM does not start if this maximum is below the minimum, which is 40 by default.
  [[ $given != *MaxHeapFreeRatio* || $given == *MinHeapFreeRatio* ]] || jvm+=(-XX:MinHeapFreeRatio=10)
  ((memory > 0)) || return 0
  limit_heap 0
  ratio=$(((96 << 10) / memory - 1)) chosen=$(given_heap)
  ((chosen == 0 || chosen <= memory - 170)) ||
    say "a heap of $chosen MiB does not fit into $memory MiB of memory, so the kernel may kill this node; lower -Xmx, or give it more memory"
  if [[ ${collector[*]} == -XX:+UseG1GC ]]; then
    # G1 keeps several regions partly filled, and they would be 4 MiB each on a machine with 24 GiB.
    [[ $given == *G1HeapRegionSize* ]] || collector+=(-XX:G1HeapRegionSize=1m)
    ((ratio >= 11)) || [[ $given =~ $maxima|-Xms|HeapSize|GCTimeRatio ]] || collector+=("-XX:GCTimeRatio=$((ratio > 1 ? ratio : 1))")
  fi
}
