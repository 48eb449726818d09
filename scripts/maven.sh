# shellcheck shell=bash
# For the scripts that build. They skip the enforcer of pom.xml, and an old Maven or JDK would fail only after its downloads.

# Makes "mvn" a Maven that can build the project: the installed one, or otherwise the one that mvnw downloads. Ends the script if
# Maven's Java is too old. It accepts a version that it cannot read.
find_maven() {
  local text maven='Apache Maven ([0-9]+)\.([0-9]+)\.([0-9]+)' jdk='Java version: ([0-9]+)' location=$'Maven home: ([^\n]+)'
  if ! text=$(mvn -B --version 2>/dev/null) ||
    { [[ $text =~ $maven ]] && ((BASH_REMATCH[1] * 1000000 + BASH_REMATCH[2] * 1000 + BASH_REMATCH[3] < 3008006)); }; then
    text=$("${BASH_SOURCE[0]%/*}/../mvnw" -B --version 2>&1) && [[ $text =~ $location ]] ||
      stop_build "mvnw cannot download or start Maven; install a JDK and Maven 3.8.6 or newer (macOS: brew install maven):"$'\n'"$text"
    export PATH=${BASH_REMATCH[1]}/bin:$PATH
    hash -r
  fi
  if [[ $text =~ $jdk ]] && ((BASH_REMATCH[1] < 17)); then
    stop_build "the build needs JDK 17 or newer, but Maven uses Java ${BASH_REMATCH[1]}; install one \
(Ubuntu 22.04: apt-get install openjdk-17-jdk-headless), and set JAVA_HOME to it"
  fi
}

stop_build() { printf '%s: %s\n' "${0##*/}" "$1" >&2; exit 1; }
