# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# The profiles of a node: which compilers and which collector it gets. docs/reference/performance.md has their figures.

# The priority of the C2 compiler. At 19, busy neighbors starve its threads, and a safepoint that waits for one causes an election.
c2_nice=10

# Whether this process may use two CPUs. Under a lower quota, C2 takes its time from requests, whatever its priority.
has_two_cpus() {
  local directory quota period
  (($(nproc) >= 2)) || return 1
  find_control_groups cpu
  for directory in "${control_groups[@]}"; do
    quota='' period=''
    [[ ! -r $directory/cpu.max ]] || read -r quota period <"$directory/cpu.max" || true
    [[ ! -r $directory/cpu.cfs_quota_us ]] || { read -r quota <"$directory/cpu.cfs_quota_us" && read -r period <"$directory/cpu.cfs_period_us"; } || true
    [[ ! $quota =~ ^[0-9]+$ ]] || ((quota >= 2 * period)) || return 1
  done
}

# Only on Linux does each thread have its own priority. A sandbox may forbid changing it.
can_lower_priority() { [[ $OSTYPE == linux* ]] && (($(nice) < c2_nice)) && (renice "$c2_nice" -p "$BASHPID") &>/dev/null; }

# Whether a node gets the trained AOT cache of a package. Without its method profiles, C2 makes the first bursts much slower.
# "prepare" gives the cache the time of the jar. After a copy that makes the JVM reject the cache, their times differ.
has_trained_cache() {
  [[ $java == "$home/jre/bin/java" && $java_version == 25 && ${QUORUMGATE_CLASS_ARCHIVE:-} != false ]] &&
    [[ ! $given =~ -javaagent|-agentlib|-agentpath|StartFlightRecording ]] && find_archive node &&
    [[ -f $archive && ! $archive -nt $jar && ! $archive -ot $jar ]]
}

# Sets $profile. A node that was given 4 GiB, or a heap of 2 GiB, has scrapes and starts that are a lasting load.
choose_profile() {
  local usual=burst
  if [[ $given == *TieredStopAtLevel=4* || ($is_own && $memory -ge 4096) ]] || (($(given_heap) >= 2048)); then
    usual=throughput
  elif ((memory >= 1000)) && [[ ! $given =~ TieredStopAtLevel=|-Xint|-TieredCompilation ]] && has_trained_cache && has_two_cpus && can_lower_priority; then
    usual=throughput
  fi
  profile=${QUORUMGATE_PROFILE:-$usual}
  [[ $profile =~ ^(burst|throughput|small)$ ]] || { say "QUORUMGATE_PROFILE: expected burst, throughput or small, got '$profile'"; exit 2; }
  is_memory_small || return 0
  [[ ${QUORUMGATE_PROFILE:-small} == small ]] || say "the profile $profile needs 500 MiB of memory, and there are $memory; using the profile small"
  profile=small
}

# Keeps code in C1's cheap tier 2 for 16,384 calls, so that C2 stays out of the first burst. WarmUp then makes that many pushes
# while the node is idle. The low thresholds are those of the profile burst.
delay_c2() {
  jvm+=(-XX:Tier0{InvokeNotifyFreqLog=5,BackedgeNotifyFreqLog=8} -XX:Tier2{InvokeNotifyFreqLog=14,BackedgeNotifyFreqLog=21})
  jvm+=(-XX:Tier3{DelayOn=0,DelayOff=0,InvocationThreshold=40,MinInvocationThreshold=20,CompileThreshold=400,BackEdgeThreshold=10000})
  jvm+=(-XX:Tier4{MinInvocationThreshold=1500,CompileThreshold=30000,BackEdgeThreshold=200000})
  ((java_version != 25)) || jvm+=(-XX:Tier0ProfileDelayFactor=1) # Java 17 and 27 reject this option
}

# Adds the options of the profile to $jvm, and sets $collector.
# Java 27 does not start with more threads per compiler than processors, and only the JVM knows how many processors a container
# has. It always accepts two threads in all.
apply_profile() {
  jvm+=("-Dquorumgate.profile=$profile")
  collector=(-XX:+UseG1GC)
  case $profile in
    burst)
      # Compile early, on more threads. Keep the code, which the collections of an idle node would evict.
      jvm+=(-XX:{TieredStopAtLevel=1,CompileThresholdScaling=0.2,ReservedCodeCacheSize=200m,NmethodSweepActivity=0})
      jvm+=("-XX:CICompilerCount=$((java_version > 25 ? 2 : 4))")
      ;;
    throughput)
      # The full rate comes sooner if C2 inlines less, and if C1 goes on when much is waiting.
      jvm+=(-XX:{FreqInlineSize=100,InlineSmallCode=1000,Tier3LoadFeedback=1000,NmethodSweepActivity=0})
      if [[ -z ${is_batch:-} ]] && can_lower_priority; then
        # A third of the threads are for C1. All must exist when CompilerPriority looks for them.
        jvm+=("-Dquorumgate.c2Nice=$c2_nice" -XX:-UseDynamicNumberOfCompilerThreads)
        ((java_version > 25)) || jvm+=(-XX:CICompilerCount=12)
        delay_c2
      else
        ((java_version > 25)) || jvm+=(-XX:CICompilerCount=6)
      fi
      ;;
    small)
      # There is no room for G1, for a cache, or for much compiled code.
      jvm+=(-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:CICompilerCount=2)
      collector=(-XX:+UseSerialGC -XX:NewRatio=6 -XX:MarkSweepDeadRatio=0)
      ;;
  esac
}
