apiVersion: v2
name: relais
description: An MQTT broker that runs as a cluster
version: 1.4.0
appVersion: 1.4.0
kubeVersion: ">=1.30.0-0"
