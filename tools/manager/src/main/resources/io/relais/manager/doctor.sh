# Checks whether a machine is fit for Relais. Each line of the output is: ok, warning or problem | what was found | the fix.
# The manager sets $ports, $data, $now (its own time in seconds), $service (whether systemd or Docker starts Relais)
# and $installs (whether a new node needs the ports).
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

# at_least VALUE LIMIT LEVEL FINDING FIX
at_least() {
  case $1 in
    '') echo "warning|could not check: $4|" ;;
    *[!0-9]*) echo "ok|$4|" ;; # unlimited
    *) if [ "$1" -ge "$2" ]; then echo "ok|$4|"; else echo "$3|$4|$5"; fi ;;
  esac
}

is_taken() {
  if [ -r /proc/net/tcp ]; then
    grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6
  else
    netstat -an -p tcp | grep -q "[.:]$1 .*LISTEN"
  fi
}

# Prints the process ID of the node that listens on a port. The sockets of another user's process are hidden, so there the same user is enough.
node_on() {
  sockets=$(grep -hsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6)
  owner=$(echo "$sockets" | awk '{ print $8; exit }')
  inode=$(echo "$sockets" | awk '{ print $10; exit }')
  grep -lsa 'io[.]relais[.]cli[.]Main.start' /proc/[0-9]*/cmdline | cut -d/ -f3 | while read -r pid; do
    if [ -r "/proc/$pid/fd" ]; then
      [ -z "$(find "/proc/$pid/fd" -lname "socket:?$inode?" 2>/dev/null)" ] || echo "$pid"
    else
      [ "$owner" = 0 ] || [ "$(stat -c %u "/proc/$pid")" != "$owner" ] || echo "$pid"
    fi
  done | head -n 1
}

for port in $ports; do
  if is_taken "$port"; then
    program=$(ss -Hltnp "sport = :$port" 2>/dev/null | sed -n '1s/.*(("\([^"]*\)",pid=\([0-9]*\).*/\1 (process \2)/p')
    node=$(node_on "$port")
    [ -z "$node" ] || program="a running Relais node (process $node)"
    if [ -n "$node" ] && [ "$installs" = false ]; then
      echo "ok|port $port is served by Relais (process $node)|"
    else
      echo "problem|port $port is taken by ${program:-another program}|stop that program, or choose another port"
    fi
  else
    echo "ok|port $port is free|"
  fi
done

folder=$data
while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done
free=$(df -Pk "$folder" | awk 'NR == 2 { print int($4 / 1024) }')
at_least "$free" 1024 problem "$free MiB are free on the disk of $folder" "free at least 1024 MiB; Relais keeps the last 512 MiB free"
[ -w "$folder" ] || echo "problem|$(id -un) cannot write to $folder|change its owner, or choose another folder for the data"

memory=$(awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo 2>/dev/null)
at_least "$memory" 512 warning "$memory MiB of memory are available" "stop other programs, or give the JVM a smaller heap, like -Xmx256m"

if [ "$service" = true ]; then
  files=$(awk '/^Max open files/ { print $5 }' /proc/1/limits)
  fix="raise the limit of the container or virtual machine"
else
  files=$(ulimit -H -n)
  fix="add '$(id -un) hard nofile 1048576' to /etc/security/limits.conf, and log in again"
fi
at_least "$files" 16384 warning "a process can open $files files, one for each client" "$fix"

apart=$(($(date +%s) - now))
if [ "${apart#-}" -gt 1800 ]; then
  echo "problem|the clock differs from the manager's by $apart s, so certificates may not be valid|turn on NTP with 'timedatectl set-ntp true'"
elif [ "${apart#-}" -gt 10 ]; then
  echo "warning|the clock differs from the manager's by $apart s|turn on NTP with 'timedatectl set-ntp true'"
else
  case $(timedatectl show --value -p NTPSynchronized 2>/dev/null) in
    yes) echo "ok|the clock is synchronized|" ;;
    no) echo "warning|the clock is not synchronized|turn on NTP with 'timedatectl set-ntp true'" ;;
    *) echo "ok|the clock says $(date -u '+%Y-%m-%d %H:%M UTC'); synchronization cannot be checked without systemd|" ;;
  esac
fi

# kernel SETTING LEAST MEANING
kernel() {
  file=/proc/sys/$(echo "$1" | tr . /)
  [ ! -r "$file" ] || at_least "$(cut -c1-18 "$file")" "$2" warning "$1 is $(cat "$file") ($3)" \
    "as root, run: echo $1=$2 >>/etc/sysctl.d/relais.conf && sysctl --system"
}
kernel net.core.somaxconn 4096 "backlog of connections waiting to be accepted"
kernel fs.file-max 100000 "system-wide limit on open files"
