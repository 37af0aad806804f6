apiVersion: v2
name: medic
description: An on-call operator for alerts and services
type: application
version: 0.6.0
appVersion: 0.6.0
