format: 1
track: pacemaker
title: The first lesson alone, which has many pages
lessons: [pacemaker/meet-your-machines]
