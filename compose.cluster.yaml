# Three nodes on one machine: `docker compose -f compose.cluster.yaml up`. See docs/install.md.
name: relais-cluster

x-image: &image
  image: relais:2.0.0-SNAPSHOT
  pull_policy: never
  read_only: true
  cap_drop: [ALL]

x-node: &node
  <<: *image
  restart: unless-stopped
  stop_grace_period: 1m
  depends_on:
    certs: { condition: service_completed_successfully }

x-cluster: &cluster
  RELAIS_CLUSTER_MEMBERS: n1=n1:7883,n2=n2:7883,n3=n3:7883
  RELAIS_CLUSTER_TLS_CA: /certs/cluster-ca.crt

services:
  # Creates the certificates of the nodes once, and destroys the key of their authority.
  certs:
    <<: *image
    build: { context: ., dockerfile: dist/packaging/Dockerfile }
    network_mode: none
    entrypoint: [sh, -ec]
    command:
      - |
        [ -e complete ] || relais certs --cluster n1,n2,n3 --dir . --days 3650 --force
        : >cluster-ca.key >complete
    healthcheck: { disable: true }
    volumes: ["certs:/var/lib/relais"]
  n1:
    <<: *node
    hostname: n1
    environment:
      <<: *cluster
      RELAIS_CLUSTER_TLS_CERTIFICATE: /certs/cluster-n1.crt
      RELAIS_CLUSTER_TLS_KEY: /certs/cluster-n1.key
    ports: ["1891:1883", "127.0.0.1:18091:18083"]
    volumes: ["n1:/var/lib/relais", "certs:/certs:ro"]
  n2:
    <<: *node
    hostname: n2
    environment:
      <<: *cluster
      RELAIS_CLUSTER_TLS_CERTIFICATE: /certs/cluster-n2.crt
      RELAIS_CLUSTER_TLS_KEY: /certs/cluster-n2.key
    ports: ["1892:1883", "127.0.0.1:18092:18083"]
    volumes: ["n2:/var/lib/relais", "certs:/certs:ro"]
  n3:
    <<: *node
    hostname: n3
    environment:
      <<: *cluster
      RELAIS_CLUSTER_TLS_CERTIFICATE: /certs/cluster-n3.crt
      RELAIS_CLUSTER_TLS_KEY: /certs/cluster-n3.key
    ports: ["1893:1883", "127.0.0.1:18093:18083"]
    volumes: ["n3:/var/lib/relais", "certs:/certs:ro"]

volumes:
  certs:
  n1:
  n2:
  n3:
