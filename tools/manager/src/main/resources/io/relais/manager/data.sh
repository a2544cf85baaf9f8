# shellcheck shell=sh disable=SC2154
# Replaces the data of a stopped node. These functions need those of instance.sh, and can be cut off and run again.
#
# The data directory can be a mount point, so everything stays inside it:
#   restore.new, restore.ready          a backup while it is unpacked, and after it was verified
#   aside.new                           old data while it is moved
#   before-restore-*, before-recovery-* old data

# Runs a command in the data directory as its owner. Root must not follow links that the node could have placed there.
# shellcheck disable=SC2086
in_data() (cd "$data" && ${as_service-} "$@")

# stage_backup PACKAGE PASSPHRASE KEYS, with the backup as input. Without a passphrase and keys, secrets may be lost.
# The first line of its output says whether it has worked.
stage_backup() {
  package=$1 passphrase=$2 keys=$3
  secrets=$base/restore-secrets
  create_data
  trap 'rm -rf "$secrets"; in_data rm -rf restore.new' EXIT
  in_data rm -rf restore.new restore.ready
  mkdir -p "$secrets"
  # A backup without a passphrase needs a key that this host has, or had before an interrupted restore.
  [ -z "$passphrase" ] || keys=$(in_data sh -c 'grep -ashxE "[[:graph:]]{32,}" secret.key ./*/secret.key || true')
  printf %s "$passphrase" >"$secrets/passphrase"
  printf %s "$keys" >"$secrets/keys"
  share "$secrets" "$secrets/passphrase" "$secrets/keys"
  if said=$(run_relais "$package" store restore - "$data/restore.new" --json \
    ${passphrase:+--passphrase-file "$secrets/passphrase"} ${keys:+--key-file "$secrets/keys"} 2>&1); then
    in_data mv restore.new restore.ready
    echo succeeded
  else
    echo failed
  fi
  printf '%s\n' "$said"
}

# Keeps a stopped node from starting at the next boot, and from being rolled back to a release for its old data.
suspend_node() {
  unregister
  rm -f "$base/good"
}

# recover_data PACKAGE RELEASE. The first line of its output says whether it has worked.
recover_data() {
  if said=$(run_relais "$1" cluster recover "$data" --json -c "$base/releases/$2/relais.yaml" </dev/null 2>&1); then
    echo succeeded
  else
    echo failed
  fi
  printf '%s\n' "$said"
}

# set_aside FOLDER
set_aside() {
  [ -d "$data" ] || return 0
  in_data mkdir -p aside.new
  for file in "$data"/*; do
    case ${file##*/} in
      membership | aside.new | restore.ready | before-restore-* | before-recovery-* | lost+found) ;;
      *) in_data mv "$file" aside.new/ ;;
    esac
  done
  # This file goes last, because it shows the manager that old data is left.
  [ ! -e "$data/membership" ] || in_data mv membership aside.new/
  if [ -n "$(ls -A "$data/aside.new")" ]; then in_data mv aside.new "$1"; else in_data rmdir aside.new; fi
  sync "$data"
}

use_backup() {
  in_data sh -c 'mv restore.ready/* . && rmdir restore.ready'
  sync "$data"
}

# reclaim FOLDER. Makes the host of a removed node ready for this instance, and keeps the node's data in the folder.
reclaim() {
  owner=$(cat "$base/instance")
  [ "${owner##*.}" = "${instance##*.}" ] || fail "this host belongs to the instance $owner"
  stop
  unregister
  rm -f "$base/current" "$base/good"
  echo "$instance" >"$base/instance"
  set_aside "$1"
}
