# shellcheck shell=bash disable=SC2034,SC2154 # it shares its variables with the launcher
# Gives the command of a package the settings of the systemd service beside it. Tests set DPKG_ROOT.
service_flags=${DPKG_ROOT:-}/etc/quorumgate/flags
service_variables=${DPKG_ROOT:-}/etc/default/quorumgate
service_data=${DPKG_ROOT:-}/var/lib/quorumgate

has_service() { [[ -e $service_flags || -e $service_variables ]]; }

# Exports the variables whose names match a pattern. With a second argument, it reports the lines that systemd ignores.
# The file is no script: systemd expands nothing, and a value may have spaces.
read_service_variables() {
  local letters=ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz # ranges and classes depend on the locale
  local line next name value assignment="^[[:space:]]*([${letters}_][${letters}0123456789_]*)[[:space:]]*=[[:space:]]*(.*[^[:space:]])?[[:space:]]*\$"
  local open_quote="^(\"[^\"]*|'[^']*)\$"
  [[ -r $service_variables ]] || return 0
  while IFS= read -r line || [[ -n $line ]]; do
    line=${line%$'\r'}
    if [[ ! $line =~ $assignment ]]; then
      [[ $# == 1 || $line =~ ^[[:space:]]*([#\;]|$) ]] || say "warning: $service_variables: systemd ignores this line, because it is not NAME=VALUE: ${line%%=*}"
      continue
    fi
    name=${BASH_REMATCH[1]} value=${BASH_REMATCH[2]:-}
    while [[ $value == *\\ || $value =~ $open_quote ]] && { IFS= read -r next || [[ -n $next ]]; }; do
      [[ $value == *\\ ]] && value=${value%\\} || value+=$'\n'
      value+=${next%$'\r'}
    done
    case $value in
      \'*\') value=${value:1:${#value}-2} ;;
      \"*\") value=$(sed 's/\\\([\\"$`]\)/\1/g' <<<"${value:1:${#value}-2}") ;;
      *\\*) value=$(sed 's/\\\(.\)/\1/g' <<<"$value") ;;
    esac
    [[ ! $name =~ $1 ]] || export "$name=$value"
  done <"$service_variables"
}

# A command finds the admin port, the certificate and the data directory in these.
offer_service() {
  export QUORUMGATE_STORAGE_PATH=$service_data
  read_service_variables '^QUORUMGATE_(CLUSTER_|ADMIN_|STORAGE_PATH|WEB_CONFIG_FILE)'
  export QUORUMGATE_SERVICE_FLAGS=$service_flags
}

# Whether this is "serve --check" without any setting of a node.
is_bare_check() {
  local each
  [[ " $* " =~ ^\ (serve\ )?--check(=[[:lower:]]+)?\ $ ]] || return 1
  for each in ${!QUORUMGATE_*}; do
    [[ $each =~ ^QUORUMGATE_(ENDPOINTS|TIMEOUT|TLS_.*|JAVA_HOME)$ ]] || return 1
  done
}

# Sets $as_user to a transient unit with the permissions that the service gets at its next start, which a running node may not have yet.
# Fails without systemd, or if the sandbox hides this program.
enter_sandbox() {
  local each name value credentials=/run/credentials/quorumgate.service run=(systemd-run --quiet --pipe --wait --collect -E LC_ALL=C.UTF-8)
  [[ $(systemctl show --value -p LoadState quorumgate 2>/dev/null) == loaded ]] || return 1
  while IFS='=' read -r name value; do
    case $name in
      # A transient unit would create these directories, or change their owner.
      StateDirectory) for each in $value; do run+=(-p "ReadWritePaths=-/var/lib/$each"); done ;;
      CapabilityBoundingSet) run+=(-p "$name=$value") ;;
      *) [[ -z $value ]] || run+=(-p "$name=$value") ;;
    esac
  done < <(systemctl show quorumgate --property={User,Group,SupplementaryGroups,AmbientCapabilities,CapabilityBoundingSet,StateDirectory} \
    --property={Private{Users,Tmp},Protect{Home,System},{ReadWrite,ReadOnly,Inaccessible,Bind,BindReadOnly}Paths,NetworkNamespacePath})
  # systemd hides /run/credentials from a unit that has no credential of its own.
  [[ ! -d $credentials ]] || run+=(-p SetCredential=unused:1 -p "BindReadOnlyPaths=$credentials")
  for name in ${!QUORUMGATE_*} ${!JAVA_*} ${!JDK_*} ${ARGS:+ARGS} STATE_DIRECTORY; do run+=(-E "$name=${!name}"); done
  "${run[@]}" test -e "$jar" 2>/dev/null && as_user=("${run[@]}")
}

# Whether the unit or a drop-in has settings of the node beyond those that the package ships.
unit_has_settings() {
  systemctl cat quorumgate 2>/dev/null | sed -e '/^\s*[#;]/d' -e ':a; /\\$/{N; s/\\\n/ /; ba}' |
    grep -E '^\s*(ExecStart\s*=|EnvironmentFile\s*=|Environment\s*=.*(QUORUMGATE|JAVA)_)' |
    grep -vxE -e 'ExecStart=\S+/quorumgate serve @/etc/quorumgate/flags' -e 'Environment=QUORUMGATE_STORAGE_PATH=/var/lib/quorumgate' \
      -e 'EnvironmentFile=-(/etc/default/quorumgate|/run/quorumgate-takeover/environment)' >/dev/null
}

# Takes the variables, the directory and the user of the service. That user can read fewer files than root. Sets $as_user and $service_pid.
act_as_service() {
  local each name options
  export STATE_DIRECTORY=$service_data QUORUMGATE_STORAGE_PATH=$service_data
  unset ARGS
  read_service_variables '^(QUORUMGATE_.*|JAVA_HOME|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|ARGS)$' report
  # The check warns that ARGS has no effect, which is wrong if a custom unit passes it to the node.
  if systemctl cat quorumgate 2>/dev/null | grep -E '^[^#;]*[$][{]?ARGS' >/dev/null; then unset ARGS; fi
  for name in QUORUMGATE_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS; do
    options=
    for each in ${!name:-}; do
      # These options would take the ports and files of the running node.
      if [[ $each =~ ^-(javaagent|agentlib|agentpath|Dcom\.sun\.management|Xlog|XX:StartFlightRecording) ]]; then
        say "warning: $name: ${each%%=*} is not checked, because it could disturb the running node"
      else
        options+=${options:+ }$each
      fi
    done
    if [[ -n $options ]]; then export "$name=$options"; else unset "$name"; fi
  done
  cd /
  if ((EUID != 0)); then
    say "checking the settings of the service, as your user; with sudo, the check has the permissions of the service"
  elif id quorumgate >/dev/null 2>&1; then
    as_user=(setpriv --reuid=quorumgate --regid=quorumgate --init-groups)
    if enter_sandbox; then
      say "checking the settings of the service, as its user and in its sandbox, which hides /tmp and /home"
    else
      say "checking the settings of the service, as the user quorumgate"
    fi
  else
    say "checking the settings of the service"
  fi
  if unit_has_settings; then
    say "warning: flags and variables in the unit or its drop-ins are not checked, nor are ports in use; see 'systemctl cat quorumgate', and move the settings to $service_flags or $service_variables"
  else
    service_pid=$(systemctl show --value -p MainPID quorumgate 2>/dev/null) || true
  fi
}
