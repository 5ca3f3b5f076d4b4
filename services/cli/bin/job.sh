# The wrapper `starling job NAME [OPTIONS] -- COMMAND...`. The command `starling` sources this file before it starts Node.js, with
# the paths `starling_node` and `starling_script` set. For a command line without a command, this file only returns.
#
# The wrapper is a shell script because Node.js resets ignored signals, hides descriptors, raises the limit of open files, and
# corrupts arguments that are not UTF-8. Node.js only records the start and the end (src/monitor/jobs/watched-job.ts). All variables have
# the prefix `starling_`, because an assignment to an exported variable would change the environment of the command.

starling_own_words=0
for starling_word; do
  [ "$starling_word" != -- ] || break
  starling_own_words=$((starling_own_words + 1))
done
[ $# -gt $((starling_own_words + 1)) ] || return 0

starling_signals='HUP INT QUIT TERM USR1 USR2 ALRM'

# Records a step, which is `start` or the exit code. The other arguments are the whole command line.
starling_record() (
  export STARLING_JOB_STEP="$1" STARLING_JOB_PID=$$
  shift
  starling_left=$starling_own_words
  for starling_word; do
    [ "$starling_left" -lt "$starling_own_words" ] || set --
    [ $((starling_left -= 1)) -ge 0 ] || break
    set -- "$@" "$starling_word"
  done
  unset NODE_OPTIONS
  # While Node.js starts, SIGUSR1 opens its debugger. The option keeps the debugger's secret address from other users.
  set -- "$starling_node" --inspect-publish-uid=stderr "$starling_script" "$@"
  # A folder that hangs must not keep the command from running.
  if timeout -s KILL 5 true 2>/dev/null; then set -- timeout -s KILL 30 "$@"; fi
  exec "$@" </dev/null >/dev/null
)

# Replaces a background shell by a program. A shell starts its background jobs with SIGINT and SIGQUIT ignored. Bash undoes
# that with `trap`, and dash needs `env`.
starling_exec() {
  trap - INT QUIT
  [ -z "$starling_env" ] || exec env "$starling_env" /bin/sh -c 'exec "$@"' starling "$@"
  exec "$@"
}

starling_forward() {
  starling_caught=$1
  if kill -0 "$starling_relay" 2>/dev/null; then echo "$1" >&9; else kill -s "$1" "$starling_pid" 2>/dev/null; fi
}

# Runs the command in the background, because a shell handles no signal while it waits for a command in the foreground.
starling_supervise() {
  starling_folder=$(mktemp -d 2>/dev/null) && mkfifo "$starling_folder/pipe" 2>/dev/null
  starling_early= starling_relay=
  for starling_signal in $starling_signals; do trap "starling_early=$starling_signal" "$starling_signal"; done
  # A background job gets /dev/null as its input, so the real input takes a detour through a free descriptor.
  eval "{ starling_exec \"\$@\" <&$starling_fd $starling_fd<&- & } $starling_fd<&0"
  starling_pid=$!
  if [ -p "$starling_folder/pipe" ] && command exec 9<>"$starling_folder/pipe" 8<"$starling_folder/pipe"; then
    starling_exec /bin/sh "${starling_script%/*}/signal-relay.sh" "$starling_pid" $starling_signals <&8 8<&- 9>&- 2>/dev/null &
    starling_relay=$!
  fi
  for starling_signal in $starling_signals; do trap "starling_forward $starling_signal" "$starling_signal"; done
  [ -z "$starling_early" ] || starling_forward "$starling_early"
  [ -z "$starling_folder" ] || rm -rf "$starling_folder"
  starling_wait
  for starling_signal in $starling_signals; do trap : "$starling_signal"; done
  if [ -n "$starling_relay" ]; then echo end >&9 && wait "$starling_relay" 2>/dev/null; fi
}

# Sets `starling_status` to the exit code of the command. A signal also ends `wait`, with a status above 128.
starling_wait() {
  starling_caught= starling_status=
  while :; do
    wait "$starling_pid" 2>/dev/null
    starling_result=$?
    # A shell may answer 127 if the previous `wait` has already returned the exit code.
    [ "$starling_result" -ne 127 ] || [ -z "$starling_has_ended" ] || return 0
    starling_status=$starling_result
    [ "$starling_status" -gt 128 ] && [ -n "$starling_caught" ] && [ -z "$starling_has_ended" ] || return 0
    kill -0 "$starling_pid" 2>/dev/null || [ -d "/proc/$starling_pid" ] || starling_has_ended=true
  done
}

# Prints the variables with names such as `a.b`, which dash drops from the environment, as quoted words.
starling_dropped_variables() {
  LC_ALL=C sed -znE "/^[A-Za-z_][A-Za-z0-9_]*=/d; /^[^-=][^=]*=/ { s/'/'\\\\''/g; s/.*/'&' /p; }" "/proc/$$/environ" | tr -d '\0'
}

# Exports each given NAME=VALUE under a name that a shell accepts, and sets `starling_split` to the text with which `env -S`
# restores the variables. Every user can read the arguments of a process, so no value may become an argument.
starling_carry_variables() {
  starling_split= starling_number=0
  for starling_word; do
    starling_carrier=starling_variable_$((starling_number += 1))
    export "$starling_carrier=$starling_word"
    starling_split="-u $starling_carrier $starling_split \${$starling_carrier}"
  done
}

starling_run() {
  shift $((starling_own_words + 1))
  starling_word=$(starling_dropped_variables 2>/dev/null)
  if [ -n "$starling_word" ] && env -S true 2>/dev/null; then
    eval "starling_carry_variables $starling_word"
    # `nice` keeps `env` from taking a command with `=` in its path for a variable.
    set -- env -S "$starling_split" nice -n 0 "$@"
  fi
  # A shell cannot trap a signal that its parent ignores, and such a signal must stay ignored.
  starling_env= starling_fd= starling_caught= starling_has_ended=
  for starling_signal in INT QUIT; do
    /bin/sh -c 'trap "exit 1" $0; kill -s $0 $$; exit 0' $starling_signal || starling_env=$starling_env,$starling_signal
  done
  starling_env=${starling_env:+--default-signal=${starling_env#,}}
  env "$starling_env" true 2>/dev/null || starling_env=
  for starling_word in 3 4 5 6 7 8 9; do (: <&"$starling_word") 2>/dev/null || starling_fd=$starling_word; done
  # At a terminal, Ctrl-C matters most. Without a way to undo the ignored SIGINT, it works only in the foreground.
  if [ -t 0 ] && [ -z "$starling_env${BASH_VERSION-}" ]; then starling_fd=; fi
  if [ -n "$starling_fd" ] && (: 9<&0) 2>/dev/null; then
    starling_supervise "$@"
  else
    for starling_signal in $starling_signals; do trap "starling_caught=$starling_signal" "$starling_signal"; done
    (exec "$@")
    starling_status=$?
  fi
}

starling_record start "$@" || echo "Starling cannot record the start of this job, and runs the command anyway." >&2
starling_run "$@"
starling_record "$starling_status" "$@" || echo "Starling cannot record the end of this job." >&2
# A calling shell stops its script after Ctrl-C only if its child died of the signal.
if [ "$starling_caught $starling_status" = 'INT 130' ]; then trap - INT && kill -s INT $$; fi
exit "$starling_status"
