# Mosquitto 2. It checks its settings when it starts.

owner=1883

check_configuration() { :; }

start() {
  image=$images:$(cat "$base/current/package")
  # The first start creates the users. The password goes through the input, so no list of processes shows it.
  [ -e "$data/broker/passwords" ] ||
    docker run --rm --interactive --network none --tmpfs /tmp --user "$owner:$owner" --volume "$data/broker:/mosquitto/data" "$image" \
      sh -ec 'umask 077; cd /mosquitto/data; cat >new; mosquitto_passwd -U new; mv new passwords' <"$base/current/users.txt"
  launch --volume "$data/broker:/mosquitto/data" --volume "$base/current/settings.conf:/mosquitto/config/mosquitto.conf:ro" \
    "$image" mosquitto -c /mosquitto/config/mosquitto.conf
}
