# What the manager does on a host, however Relais runs there. local.sh, systemd.sh and docker.sh add the rest.
#
# A release is a package with a configuration. In $base:
#   instance       says which instance of which group owns this place
#   releases/ID/   the files of a release
#   current        a link to the release that runs. It changes only while Relais is stopped
#   address        the shared address, if the manager has installed one
#   good           a link to the last release that has passed the tests
# The manager sets $instance, $runner, $provider, $base, $data and $programs. Every function can be cut off and run again.
set -eu
umask 077
unset LANGUAGE # it translates messages even with LC_ALL, and the manager reads them
export LC_ALL=C.UTF-8 PATH="$PATH:/usr/sbin:/sbin"

fail() {
  echo "$*" >&2
  exit 1
}

contents() { [ ! -f "$1" ] || cat "$1"; }

target() { [ ! -L "$base/$1" ] || basename "$(readlink "$base/$1")"; }

point() { ln -sfn "releases/$2" "$base/$1"; }

is_ours() { [ "$(contents "$base/instance")" = "$instance" ]; }

# A power cut must not leave a package with empty files.
flush() { find "$1" -type f -exec sync {} +; }

# Prints what is there. Changes nothing.
survey() {
  is_ours || { survey_other; return; }
  [ ! -s "$base/runner" ] || [ "$(cat "$base/runner")" = "$runner" ] ||
    fail "it was installed with different software than the group's file specifies; restore the previous value"
  echo "claimed=true"
  echo "process=$(process)"
  echo "current=$(target current)"
  echo "good=$(target good)"
  echo "package=$(contents "$base/current/package")"
  echo "packages=$(packages | tr '\n' ' ')"
  echo "stamps=$(for release in "$base"/releases/*; do
    [ ! -d "$release" ] || [ "$(contents "$release/sum")" != "$(checksum "$release")" ] || contents "$release/stamp"
  done | tr '\n' ' ')"
  echo "dashboard=$(contents "$base/current/relais.yaml" | sed -n '/^admin:/{n;s/.*:\([0-9]*\).*/\1/p;}')"
  echo "address=$(contents "$base/address")"
  ! has_joined || echo "joined=true"
  ! has_joined && ! grep -qs '^cluster:' "$base/current/relais.yaml" || echo "clustered=true"
  members
}

# Prints which other instance this host belongs to, if any.
survey_other() {
  [ -s "$base/instance" ] || { require_no_orphan; return; }
  echo "owner=$(cat "$base/instance")"
  members
}

require_no_orphan() { :; }

# Prints what the data and the configuration of the node say about its cluster. The node need not run.
members() {
  # Versions up to 1.2 write only the first file, and a repair leaves only the second.
  membership=$data/log/cluster
  [ -s "$membership" ] || membership=$data/membership
  contents "$membership" | sed 's/^/membership=/'
  contents "$base/current/relais.yaml" | sed -n '/^cluster:/,$s/^/configuration=/p'
  contents "$base/current/authority.crt" | sed 's/^/authority=/'
  contents "$base/current/node.crt" | sed 's/^/identity=/'
  for use in server dashboard; do contents "$base/current/$use.crt"; done | sed 's/^/presented=/'
}

# Prints the files from which the group can be rebuilt, whichever instance this host belongs to. They contain private keys.
describe() {
  [ -s "$base/instance" ] || return 0
  members
  for file in "$base/instance" "$base/runner" "$base/provider" "$base/address" "$base"/current/*; do
    [ ! -f "$file" ] || base64 <"$file" | sed "s/^/file:${file##*/}=/"
  done
}

# Whether the data is that of a cluster. A single node refuses such data.
has_joined() { [ -f "$data/log/cluster" ] || [ -f "$data/membership" ]; }

# Prints the IDs of the users who listen on a port. Listening sockets come first. A busy node has 100,000 others.
listeners() {
  for table in /proc/net/tcp*; do
    awk -v port=":$(printf %04X "$1")" 'NR > 1 && $4 != "0A" { exit } index($2, port) { print $8 }' "$table"
  done | sort -u
}

# Prints yes if a program is known to listen on a port.
listens() { [ ! -r /proc/net/tcp ] || [ -z "$(listeners "$1")" ] || echo yes; }

# Prints yes if only Relais listens on a port. While Relais is down, any user of the host could.
owns_port() {
  if [ -r /proc/net/tcp ]; then
    [ ! -d "$data" ] || [ "$(listeners "$1")" != "$(stat -L -c %u "$data")" ] || echo yes
  else
    [ "$(process)" != running ] || echo yes
  fi
}

# reaches HOST PORT. Prints whether this host can connect there, or nothing if it cannot try.
reaches() {
  command -v bash >/dev/null && command -v timeout >/dev/null || return 0
  timeout 3 bash -c ': </dev/tcp/$0/$1' "$1" "$2" && echo yes || echo no
}

# await_boot [ADDRESS]. A new machine in a cloud answers SSH before it has set up apt and its private network.
await_boot() {
  ! command -v cloud-init >/dev/null || cloud-init status --wait || echo "cloud-init has reported a problem"
  case ${1-} in '' | *[!0-9.]*) return 0 ;; esac
  timeout 180 sh -c 'until grep -qwF "$0" /proc/net/fib_trie; do sleep 1; done' "$1" ||
    fail "the machine has not received its private address $1; restart it"
}

# Notices files that somebody has changed or deleted.
checksum() { for file in "$1"/*.* "$1/environment"; do contents "$file"; done | cksum; }

# require_programs [PROGRAM]... Names all programs that these scripts need and the host lacks.
require_programs() {
  missing=
  for program in awk cksum find grep install readlink sed sort stat sync tr "$@" ${runner_programs-}; do
    command -v "$program" >/dev/null || missing="$missing, $program"
  done
  [ -z "$missing" ] || fail "this host lacks programs that the manager needs: ${missing#, }. Install them with the host's package manager"
  require_runner
}

require_runner() { :; }

require_free() {
  ! is_ours || return 0
  [ ! -s "$base/instance" ] || fail "this host already belongs to the instance $(cat "$base/instance")"
  require_fit
  [ ! -d "$data" ] || [ -z "$(ls -A "$data" | grep -vx lost+found)" ] || fail "$data contains data from another Relais installation; move it away first"
}

claim() {
  require_free
  prepare
  echo "$instance" >"$base/instance"
}

packages() {
  for program in "$programs"/*; do
    [ ! -x "$program/bin/relais" ] || basename "$program"
  done
}

# unpack PACKAGE, with the archive as input
unpack() {
  rm -rf "${programs:?}"/.new.*
  new=$programs/.new.$$
  trap 'rm -rf "$new"' EXIT
  (umask 022 && mkdir -p "$new" && tar -xzf - -C "$new" --strip-components 1 --no-same-owner && chmod -R a+rX,go-w "$new")
  "$new/bin/relais" --version || fail "the package does not run on this host ($(uname -sm)); specify a compatible package with --package"
  flush "$new"
  rm -rf "${programs:?}/$1"
  mv "$new" "$programs/$1"
}

delete_package() { rm -rf "${programs:?}/$1"; }

check_configuration() {
  cd / && ${as_service-} "$1/program/bin/relais" config check -c "$1/relais.yaml" 2>&1
}

# run_relais PACKAGE ARGUMENT...
run_relais() (
  program=$programs/$1/bin/relais
  shift
  cd / && ${as_service-} "$program" "$@"
)

# configure RELEASE PACKAGE STAMP [FILE TEXT]...
configure() {
  release=$base/releases/$1 package=$2 stamp=$3
  shift 3
  prepare
  mkdir -p "$release"
  echo "$runner" >"$base/runner"
  echo "$provider" >"$base/provider"
  rm -f "$release/stamp"
  while [ $# -gt 0 ]; do
    printf %s "$2" >"$release/.new"
    share "$release/.new"
    mv "$release/.new" "$release/$1"
    shift 2
  done
  echo "$package" >"$release/package"
  ln -sfn "$programs/$package" "$release/program"
  share "$base/releases" "$release"
  said=$(check_configuration "$release") || fail "$(echo "$said" | sed -e '/^relais: the configuration contains/d' -e 's/^.*relais.yaml:[0-9:]* //')
Correct the settings in the group's file."
  checksum "$release" >"$release/sum"
  echo "$stamp" >"$release/stamp"
}

# activate RELEASE
activate() {
  stop
  point current "$1"
  start
}

# Marks the current release as good, and deletes the others.
approve() {
  point good "$(target current)"
  for release in "$base"/releases/*; do
    [ "$release" = "$base/releases/$(target current)" ] || rm -rf "$release"
  done
  for package in $(packages); do
    [ "$package" = "$(cat "$base/current/package")" ] || delete_package "$package"
  done
}

# The end of the log since the last start.
last_words() { logs 8; }

forget_good_if_joined() { ! has_joined || rm -f "$base/good"; }

# relais_address SCRIPT ARGUMENT... Runs the script relais-address, whose text is the first argument.
relais_address() (
  script=$(mktemp)
  trap 'rm -f "$script"' EXIT
  printf %s "$1" >"$script"
  shift
  sh "$script" "$@"
)

# install_address SCRIPT ADDRESS PORT
install_address() {
  echo "$2" >"$base/address"
  relais_address "$1" install "$2" "$3"
}

remove_address() {
  [ -f "$base/address" ] || return 0
  [ ! -f /etc/relais-address/relais-address ] || /etc/relais-address/relais-address remove
  rm "$base/address"
}

# Prints yes if this host has the address now.
holds_address() { [ -z "$(ip -o -4 address show to "$1/32")" ] || echo yes; }

# uninstall keep|delete
uninstall() {
  is_ours || return 0
  stop
  remove_address
  unregister
  for package in $(packages); do delete_package "$package"; done
  rm -rf "${programs:?}"/.new.* "$base/releases" "$base/current" "$base/good" "$base/runner" "$base/provider"
  [ "$1" = delete ] || return 0
  [ ! -d "$data" ] || find "$data/" -mindepth 1 ! -path "$data/lost+found*" -delete
  rm "$base/instance"
  # Folders stay if they have other files, or are mount points.
  rmdir "$data" "$programs" "$base" 2>/dev/null || true
}
