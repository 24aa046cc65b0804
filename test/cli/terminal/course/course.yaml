format: 1
track: pacemaker
title: A course for testing the guide
lessons: [names, address]
