# The configuration of the container. Clients need a user. `relais config reference` lists all keys.
data: /var/lib/relais
listeners:
  - bind: 0.0.0.0:1883
  - bind: 0.0.0.0:8083
    transport: websocket
admin:
  bind: 0.0.0.0:18083

# Many clients fail at a topic with a line break or another control character.
mqtt:
  control-characters: refuse
# Says why a client is refused or disconnected.
log:
  refusals: true
