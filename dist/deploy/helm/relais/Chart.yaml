apiVersion: v2
name: relais
description: An MQTT broker that runs as a cluster
version: 1.3.0
appVersion: 1.3.0
kubeVersion: ">=1.30.0-0"
