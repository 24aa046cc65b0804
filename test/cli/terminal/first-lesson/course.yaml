format: 1
track: pacemaker
title: Only the first lesson, which is several pages long
lessons: [names]
