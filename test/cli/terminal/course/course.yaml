format: 1
track: pacemaker
title: A course to try the guide with
lessons: [names, address]
