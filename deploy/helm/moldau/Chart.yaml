apiVersion: v2
name: moldau
description: A cluster of Moldau, a Kafka-compatible broker
type: application
# The version of Moldau whose commands and settings the templates use.
version: 0.6.0
kubeVersion: ">=1.30.0-0"
