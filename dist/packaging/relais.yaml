# The configuration of the service. `relais config reference` lists all keys.
# After a change, run: systemctl restart relais
data: /var/lib/relais

# Only this machine can connect. To serve the network, replace 127.0.0.1 with 0.0.0.0. Clients then need a user.
listeners:
  - bind: 127.0.0.1:1883
  - bind: 127.0.0.1:8083
    transport: websocket
admin:
  bind: 127.0.0.1:18083

# Many clients fail at a topic with a line break or another control character.
mqtt:
  control-characters: refuse
# Says why a client is refused or disconnected.
log:
  refusals: true
