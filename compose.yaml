# One node: `docker compose up`. See docs/install.md.
name: relais
services:
  relais:
    # Built from this clone, unless you have loaded it.
    image: relais:2.0.0-SNAPSHOT
    pull_policy: never
    build: { context: ., dockerfile: dist/packaging/Dockerfile }
    restart: unless-stopped
    stop_grace_period: 1m
    read_only: true
    cap_drop: [ALL]
    # The dashboard has no TLS, so only this machine can reach it.
    ports: ["1883:1883", "8083:8083", "127.0.0.1:18083:18083"]
    volumes: ["data:/var/lib/relais"]
    # The name of the node, which would otherwise change with each container.
    hostname: relais
volumes:
  data:
