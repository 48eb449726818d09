apiVersion: v2
name: quorumgate
description: A replicated, durable, drop-in replacement for the Prometheus Pushgateway
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.27.0-0"
