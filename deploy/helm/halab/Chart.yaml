apiVersion: v2
name: halab
description: A classroom in which each learner gets a Linux high availability lab in a browser
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.29.0-0"
