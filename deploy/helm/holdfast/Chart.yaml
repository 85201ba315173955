apiVersion: v2
name: holdfast
description: A message log that keeps every acknowledged record on the disks of a majority.
type: application
version: 0.5.0
appVersion: "0.5.0"
