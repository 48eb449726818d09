# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# The profiles of a node: which compilers and which collector it gets. docs/reference/performance.md has their figures.

# Sets $profile. A node that was given 4 GiB, or a heap of 2 GiB, has scrapes and starts that are a lasting load.
choose_profile() {
  local usual=burst
  if [[ $given == *TieredStopAtLevel=4* || ($is_own && $memory -ge 4096) ]] || (($(given_heap) >= 2048)); then
    usual=throughput
  fi
  profile=${QUORUMGATE_PROFILE:-$usual}
  [[ $profile =~ ^(burst|throughput|small)$ ]] || { say "QUORUMGATE_PROFILE: expected burst, throughput or small, got '$profile'"; exit 2; }
  ((memory > 0 && memory < 500)) || return 0
  [[ ${QUORUMGATE_PROFILE:-small} == small ]] || say "the profile $profile needs 500 MiB of memory, and there are $memory; using the profile small"
  profile=small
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
      # The full rate comes sooner if the optimizing compiler inlines less, gets more of a busy machine, and goes on when much is waiting.
      jvm+=(-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:Tier3LoadFeedback=1000)
      ((java_version > 25)) || jvm+=(-XX:CICompilerCount=6)
      ;;
    small)
      # There is no room for G1, for a cache, or for much compiled code.
      jvm+=(-XX:TieredStopAtLevel=1 -XX:C1MaxInlineSize=10 -XX:CICompilerCount=2)
      collector=(-XX:+UseSerialGC -XX:NewRatio=6 -XX:MarkSweepDeadRatio=0)
      ;;
  esac
}
