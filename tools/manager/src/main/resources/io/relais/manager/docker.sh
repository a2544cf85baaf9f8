# Relais in a container, on the network of the host. A package is an image.

images=relais-manager
user=10001
as_service="setpriv --reuid $user --regid $user --clear-groups"
confined="--read-only --cap-drop all --security-opt no-new-privileges --volume $base:$base:ro"

runner_programs="getent setpriv"

require_runner() {
  $as_service true 2>/dev/null || fail "setpriv on this host has no --reuid, like that of BusyBox; install the setpriv of util-linux"
}

has_docker() { command -v docker >/dev/null && docker version >/dev/null 2>&1; }

has_container() { has_docker && docker container inspect relais >/dev/null 2>&1; }

require_fit() {
  ! getent passwd "$user" && ! getent group "$user" || fail "a user or group of this host has the ID $user, and could read the data of the container"
  ! has_container || fail "this host already has a container 'relais'; remove it first"
  command -v docker >/dev/null || command -v apt-get >/dev/null || fail "the manager installs Docker only with apt; install it yourself"
}

docker_version() { dpkg-query -W -f '${Version}' docker.io 2>/dev/null; }

# Managers before 1.0 held the version that the group's file names.
is_held() { [ -n "$1" ] && [ "$(docker_version)" = "$1" ] && [ -n "$(apt-mark showhold docker.io)" ]; }

# docker_state [VERSION]
docker_state() {
  if ! command -v docker >/dev/null; then echo missing
  elif is_held "${1-}"; then echo held
  elif has_docker; then echo running
  else echo stopped; fi
}

# Runs apt or dpkg, and tries again for ten minutes while another program holds a lock. A new machine often updates itself.
when_unlocked() {
  tries=0
  until said=$("$@" 2>&1); do
    tries=$((tries + 1))
    if [ "$tries" -ge 200 ] || ! echo "$said" | grep -qE 'Could not get lock|locked by another process'; then
      echo "$said" >&2
      return 1
    fi
    [ "$tries" -gt 1 ] || echo "waiting for another program that uses apt"
    sleep 3
  done
  echo "$said"
}

# Debian only recommends these two. Without them, no container starts on a kernel with AppArmor, and no registry is trusted.
install_with_needs() { when_unlocked apt-get install -y -qq --no-install-recommends apparmor ca-certificates "$@"; }

# install_docker VERSION, which may be empty. A Docker that is already there keeps its version.
install_docker() {
  umask 022
  export DEBIAN_FRONTEND=noninteractive
  ! command -v dpkg >/dev/null || [ -z "$(dpkg --audit)" ] || when_unlocked dpkg --configure -a
  if ! command -v docker >/dev/null; then
    when_unlocked apt-get update -qq
    exactly=
    [ -z "$1" ] || ! apt-cache madison docker.io | grep -qF " $1 |" || exactly="=$1"
    # From Debian 13 on, the command is a package of its own.
    client=$(apt-cache depends docker.io | sed -n "s/.*Recommends: docker-cli\$/docker-cli$exactly/p")
    install_with_needs "docker.io$exactly" $client || fail "apt cannot install docker.io; fix the apt sources, or install Docker yourself"
  elif is_held "$1"; then
    when_unlocked apt-get update -qq
    install_with_needs || fail "apt cannot install the dependencies of Docker; fix the apt sources, or delete docker-version from the group's file"
    # Docker reads the authorities only once.
    [ -n "$(docker ps -q)" ] || systemctl restart docker
    when_unlocked apt-mark unhold docker.io
  fi
  systemctl enable --quiet --now docker
  docker version
}

# Each client takes a file, and Docker's default depends on its version. A host that is a container cannot exceed its own limit.
open_files() { awk '/^Max open files/ { n = $5 + 0; print (n > 0 && n < 1048576 ? n : 1048576) }' /proc/1/limits; }

prepare() {
  (umask 022 && mkdir -p "$base")
  create_data
}

create_data() { install -d -m 700 -o "$user" -g "$user" "$data"; }

share() { chgrp "$user" "$@" && chmod g+rX "$@"; }

unregister() {
  [ "$(docker_state)" != stopped ] || fail "Docker is not running, so the container cannot be removed; start Docker first"
  ! has_container || docker rm --volumes relais
  ! grep -qs '^# relais manager' /usr/local/bin/relais || rm /usr/local/bin/relais
}

packages() { ! has_docker || docker images "$images" --format '{{.Tag}}'; }

# Makes an image from an archive of Relais and the few system files of this host that it needs.
import_archive() {
  root=$programs/.new.$$
  rm -rf "${programs:?}"/.new.*
  trap 'rm -rf "$root"' EXIT
  umask 022
  mkdir -p "$root/relais" "$root/etc" "$root/tmp"
  tar -xzf - -C "$root/relais" --strip-components 1 --no-same-owner
  chmod -R a+rX,go-w "$root/relais"
  "$root/relais/runtime/bin/java" --version ||
    fail "the package has no Java runtime that runs on this host ($(uname -sm)); specify a compatible archive or image with --package"
  tools="/bin/sh /bin/cat /bin/ls /bin/readlink"
  for file in $tools /usr/lib/locale/C.*/LC_CTYPE $(find "$root" -name '*.so' -exec ldd $tools {} + 2>/dev/null |
    sed -nE 's@.*\s((/usr)?/lib\S+) \(0x.*@\1@p' | sort -u); do
    [ ! -e "$file" ] || install -D "$file" "$root$file"
  done
  echo "relais:x:$user:$user::$data:/bin/sh" >"$root/etc/passwd"
  tar -C "$root" -c . | docker import --change "USER $user:$user" --change "WORKDIR $data" \
    --change 'ENV PATH=/relais/bin:/bin' --change 'ENTRYPOINT ["relais"]' - "$images:$1"
}

unpack() {
  before=$(docker images --format '{{.Repository}}:{{.Tag}}')
  loaded=$(docker load --quiet)
  loaded=${loaded##*: }
  docker run --rm --network none $confined "$loaded" --version ||
    fail "the image does not run on this host ($(uname -sm)); specify a compatible image with --package"
  docker tag "$loaded" "$images:$1"
  echo "$before" | grep -qxF "$loaded" || docker rmi "$loaded"
}

delete_package() { docker rmi "$images:$1"; }

check_configuration() {
  docker run --rm --network none $confined "$images:$(cat "$1/package")" config check -c "$1/relais.yaml" 2>&1
}

run_relais() (
  image=$images:$1
  shift
  docker run --rm --interactive --network none $confined --volume "$data:$data" "$image" "$@"
)

process() {
  case $(! has_container || docker container inspect --format '{{.State.Status}}:{{.RestartCount}}' relais) in
    running:* | restarting:[01]) echo running ;;
    restarting:*) echo failed ;;
    *) echo stopped ;;
  esac
}

start() {
  unregister
  docker run --detach --name relais --restart always --network host $confined --volume "$data:$data" \
    --log-driver local --stop-timeout 60 --ulimit "nofile=$(open_files)" --env-file "$base/current/environment" \
    "$images:$(cat "$base/current/package")" start -c "$base/current/relais.yaml"
  [ -e /usr/local/bin/relais ] || install -m 755 /dev/stdin /usr/local/bin/relais <<'END'
#!/bin/sh
# relais manager wrote this. It runs a command in the container.
[ -t 0 ] && [ -t 1 ] && terminal=--tty || terminal=
exec docker exec -i $terminal -e RELAIS_PASSWORD -e RELAIS_NEW_PASSWORD -e RELAIS_KEY relais relais "$@"
END
}

stop() { ! has_container || docker stop relais; }

logs() { docker logs --tail "$@" relais 2>&1; }
