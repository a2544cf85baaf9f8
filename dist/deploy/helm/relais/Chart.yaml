apiVersion: v2
name: relais
description: An MQTT broker that runs as a cluster
version: 2.0.0-SNAPSHOT
appVersion: 2.0.0-SNAPSHOT
kubeVersion: ">=1.30.0-0"
