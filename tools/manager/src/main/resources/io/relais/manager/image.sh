# Another broker in a container. It follows docker.sh, and emqx.sh or mosquitto.sh follows it.
# The container has its own network, so that only the ports in the release's file ports.txt are open.

# The manager does not touch the data of another broker, so it needs no setpriv.
runner_programs=getent
require_runner() { :; }

# Only root can enter the folders. The container gets single files and a subfolder.
prepare() {
  (umask 022 && mkdir -p "$base")
  install -d -m 700 "$data"
  install -d -m 700 -o "$owner" -g "$owner" "$data/broker"
}

share() { [ -d "$1" ] || chmod a+r "$1"; }

# pull PACKAGE IMAGE
pull() {
  docker image inspect "$2" >/dev/null 2>&1 || docker pull --quiet "$2" ||
    fail "Check the name $2, and that this host can reach its registry. Or import the image on the host with 'docker load'."
  docker tag "$2" "$images:$1"
}

# launch ARGUMENTS OF DOCKER RUN
launch() {
  unregister
  set -f
  docker run --detach --name relais --restart always --cap-drop all --security-opt no-new-privileges --user "$owner:$owner" \
    --log-driver local --stop-timeout 60 --ulimit "nofile=$(open_files)" $(sed 's/^/--publish=/' "$base/current/ports.txt") "$@"
}
