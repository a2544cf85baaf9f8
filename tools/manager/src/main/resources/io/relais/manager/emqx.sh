# EMQX 5 or later. Its settings are environment variables, which it checks when it starts.

owner=1000

check_configuration() { :; }

start() {
  launch --volume "$data/broker:/opt/emqx/data" --env-file "$base/current/settings.conf" "$images:$(cat "$base/current/package")"
}
