#!/bin/sh
# Starts the app, or prepares its backup.
#
# Home Assistant always leaves relais-live out of a backup, but runs `app.sh backup` only while the app runs. So the data
# directory has that name only as long as a node uses it.
set -eu
umask 077
mkdir -p /data
cd /data

backup() {
  rm -f relais-live/app-backup.zip
  : >relais-live/app-backup.request
  seconds=0
  while [ -e relais-live/app-backup.request ] && [ $((seconds += 1)) -le 3600 ]; do sleep 1; done
  if [ ! -e relais-live/app-backup.zip ]; then
    echo "relais: the node did not write a backup; see the app's log" >&2
    exit 1
  fi
  [ ! -e relais-live/secret.key ] || cat relais-live/secret.key >relais.key
  mv relais-live/app-backup.zip relais.backup
}

restore() {
  rm -rf relais-restoring
  [ ! -e relais.key ] || set -- --key-file relais.key
  relais store restore relais.backup relais-restoring "$@"
  mv relais-restoring relais-live
}

find_data() {
  if [ -h relais ] && [ ! -d relais-live ] && [ ! -e relais.backup ]; then
    echo "relais: this backup was made after the app had been killed, and has no data. Restore an earlier one, or reinstall the app" >&2
    exit 1
  fi
  [ ! -h relais ] || rm relais
  if [ -d relais ]; then
    mv -T relais relais-live
  elif [ ! -d relais-live ] && [ -e relais.backup ]; then
    restore
  fi
  mkdir -p relais-live
  ln -s relais-live relais
}

start() {
  find_data
  if [ -e /config/relais.yaml ]; then
    set -- -c /config/relais.yaml
  else
    set -- -c /data/options.json --set admin.trusted-proxies=172.30.32.2 --set admin.frame-ancestors=self
  fi
  [ -z "${SUPERVISOR_TOKEN-}" ] || export RELAIS_HOME_ASSISTANT_TOKEN="$SUPERVISOR_TOKEN"
  read -r host </proc/sys/kernel/hostname
  (cd / && exec relais start "$@" --set data=/data/relais-live --set "home-assistant.host=$host") &
  node=$!
  trap 'kill "$node"' TERM INT
  trap 'kill -HUP "$node"' HUP
  # A signal ends `wait` before the node has ended.
  while :; do
    wait "$node" && code=0 || code=$?
    [ -e "/proc/$node" ] || break
  done
  rm relais
  mv relais-live relais
  rm -f relais.backup relais.key
  exit "$code"
}

case ${1-} in
  backup) backup ;;
  *) start ;;
esac
