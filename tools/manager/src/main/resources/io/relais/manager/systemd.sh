# Relais as a service of systemd, with the unit from its package.

unit=/etc/systemd/system/relais.service
as_service="runuser -u relais --"
runner_programs="runuser useradd"

require_fit() {
  [ -d /run/systemd/system ] || fail "this host does not run systemd; create the group with --software docker"
  ! systemctl cat relais >/dev/null 2>&1 || fail "this host already has a service 'relais'; remove it first, for example with: apt-get remove relais"
}

prepare() {
  id relais >/dev/null 2>&1 || useradd --system --user-group --home-dir "$data" --shell /usr/sbin/nologin relais
  (umask 022 && mkdir -p "$base")
}

create_data() { [ -d "$data" ] && [ "$(stat -L -c %U "$data")" = relais ] || install -d -m 700 -o relais -g relais "$data"; }

share() { chgrp relais "$@" && chmod g+rX "$@"; }

unlink_command() { case $(readlink /usr/local/bin/relais) in "$programs"/*) rm /usr/local/bin/relais ;; esac }

unregister() {
  [ ! -f "$unit" ] || systemctl disable --quiet relais
  rm -f "$unit"
  unlink_command
  systemctl daemon-reload
}

# A node ends once on purpose if it has fallen far behind. So only the second end is a failure.
process() {
  case $(systemctl show relais --value -p SubState):$(systemctl show relais --value -p NRestarts) in
    auto-restart*:0 | start*:* | running:* | reload*:*) echo running ;;
    auto-restart*:* | failed:*) echo failed ;;
    *) echo stopped ;;
  esac
}

start() {
  sed -e "s|/usr/bin/relais|$base/current/program/bin/relais|" -e "s|/etc/relais/relais.yaml|$base/current/relais.yaml|" \
    -e "s|/etc/default/relais|$base/current/environment|" "$base/current/program/share/relais.service" >"$unit.new"
  chmod 644 "$unit.new"
  mv "$unit.new" "$unit"
  unlink_command
  [ -e /usr/local/bin/relais ] || ln -sf "$(readlink "$base/current/program")/bin/relais" /usr/local/bin/relais
  systemctl enable --quiet relais
  systemctl start --no-block relais
}

stop() {
  [ "$(systemctl show relais --value -p ActiveState)" = inactive ] || systemctl stop relais
  ! systemctl is-failed --quiet relais || systemctl reset-failed relais
}

logs() { journalctl --no-pager --output cat _SYSTEMD_UNIT=relais.service -n "$@"; }

last_words() { logs 8 --since "@$(stat -c %Y "$unit")"; }
