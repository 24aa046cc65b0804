format: 1
track: pacemaker
title: A layered course
lessons: [layers]
parts:
  - { title: Core, from: layers, summary: The cluster is unsafe without fencing. }
