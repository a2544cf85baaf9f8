apiVersion: v2
name: relais
description: An MQTT broker that runs as a cluster
version: 0.1.0
appVersion: 0.1.0-SNAPSHOT
kubeVersion: ">=1.30.0-0"
