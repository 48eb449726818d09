# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# Finds a Java, and sets $java and $java_version.
minimum=17

# The feature version of a JDK or JRE, or 0 for another directory. Most have it in a file, and running them takes longer than some commands.
version_of() {
  local line release text
  release=$(resolve "$1") && release=${release%/bin/java}/release
  if [[ -x $1 && -r $release ]]; then
    while IFS= read -r line; do
      if [[ $line =~ ^JAVA_VERSION=\"([0-9]+) ]]; then
        printf '%s' "${BASH_REMATCH[1]}"
        return
      fi
    done <"$release"
  fi
  text=$("$1" -version 2>&1 | sed -n 's/.* version "\([0-9]*\)[."].*/\1/p' | head -n 1) || true
  printf '%s' "${text:-0}"
}

use_java_of() { # VARIABLE
  java=${!1}/bin/java
  java_version=$(version_of "$java")
  ((java_version >= minimum)) || die "$1='${!1}' is not a Java of version $minimum or newer; unset or correct it"
}

# JAVA_HOME is often set for other programs, so it does not replace the Java of a package.
find_java() {
  local candidate best='' best_version=0 version output
  if [[ -n ${QUORUMGATE_JAVA_HOME:-} ]]; then
    use_java_of QUORUMGATE_JAVA_HOME
    return
  elif [[ -d $home/jre ]]; then
    java=$home/jre/bin/java java_version=$(version_of "$home/jre/bin/java")
    output=$(JDK_JAVA_OPTIONS='' "$java" -fullversion 2>&1) ||
      die "cannot run the bundled JRE (${output##*$'\n'}); use a package for this system, or set QUORUMGATE_JAVA_HOME"
    return
  elif [[ -n ${JAVA_HOME:-} ]]; then
    use_java_of JAVA_HOME
    return
  fi
  for candidate in "$(command -v java || true)" /usr/lib/jvm/*/bin/java \
    {"${HOME:-}",}/Library/Java/JavaVirtualMachines/*/Contents/Home/bin/java {/opt/homebrew,/usr/local}/opt/openjdk*/bin/java; do
    [[ -x $candidate ]] || continue
    # On macOS, this is a stub that runs one of the others, or asks the user to install Java.
    [[ $OSTYPE != darwin* || $candidate != /usr/bin/java ]] || continue
    version=$(version_of "$candidate")
    if ((version > best_version)); then
      best=$candidate best_version=$version
    fi
  done
  ((best_version >= minimum)) || die "no Java of version $minimum or newer found; install one (Debian: apt-get install default-jdk-headless; Ubuntu 22.04: apt-get install openjdk-17-jdk-headless; macOS: brew install openjdk) or set JAVA_HOME"
  java=$best java_version=$best_version
}
