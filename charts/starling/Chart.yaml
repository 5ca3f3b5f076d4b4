apiVersion: v2
name: starling
description: A decentralized telemetry gossip network. Every node can tell, and prove, the state of the whole network.
type: application
version: 0.11.0
appVersion: "0.11.0"
# ValidatingAdmissionPolicy is stable since 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [telemetry, gossip, monitoring, quic, mutual-tls]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: monitoring-logging
