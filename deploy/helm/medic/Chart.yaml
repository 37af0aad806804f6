apiVersion: v2
name: medic
description: An on-call operator for stateful services
type: application
version: 0.1.0
appVersion: 0.1.0
