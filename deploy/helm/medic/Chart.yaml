apiVersion: v2
name: medic
description: An on-call operator for stateful services
type: application
version: 0.3.0
appVersion: 0.3.0
