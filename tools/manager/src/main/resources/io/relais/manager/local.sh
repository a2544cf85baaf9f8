# Relais as a process of the user on this machine.

require_fit() { :; }

# A node keeps running if its folder is moved or deleted. The path goes through the input, so that grep does not find itself.
require_no_orphan() {
  orphan=$(echo "$base/current/relais.yaml" | grep -lsaFf - /proc/[0-9]*/cmdline | cut -d/ -f3 | head -n 1)
  [ -z "$orphan" ] || fail "process $orphan still runs this instance, but $base is gone, with the data. Put the group's folder back. \`relais manager adopt\` cannot rebuild it, so otherwise end that process"
}

prepare() { mkdir -p "$base"; }

create_data() { mkdir -p "$data"; }

share() { :; }

unregister() { rm -f "$base/log" "$base/log.1"; }

# Another program can have the process ID by now, so the arguments must match too.
is_alive() {
  pid=$(contents "$base/pid")
  [ -n "$pid" ] && { cat "/proc/$pid/cmdline" || ps -ww -o args= -p "$pid"; } 2>/dev/null | grep -qaF "$base/current/relais.yaml"
}

process() {
  # A process has no arguments for a moment while it replaces its program.
  if [ ! -f "$base/pid" ]; then echo stopped; elif is_alive || { sleep 0.2 && is_alive; }; then echo running; else echo failed; fi
}

process_id() { [ "$(process)" != running ] || cat "$base/pid"; }

start() (
  cd "$base"
  while IFS= read -r variable; do export "${variable?}"; done <current/environment
  [ ! -f log ] || mv log log.1
  # In a session or process group of its own, so that it outlives the terminal.
  detach=$(command -v setsid) || set -m
  $detach current/program/bin/relais start -c "$base/current/relais.yaml" </dev/null >log 2>&1 &
  echo $! >pid
)

stop() {
  if [ "$(process)" = running ]; then
    pid=$(cat "$base/pid")
    kill "$pid" || true # it may have just ended
    tenths=0
    while is_alive; do
      tenths=$((tenths + 1))
      [ "$tenths" -lt 600 ] || kill -KILL "$pid"
      sleep 0.1
    done
  fi
  rm -f "$base/pid"
}

# logs LINES [-f]
logs() { tail -n "$1" ${2:+-F} "$base/log"; }
