// Makes Node.js report an idle host, so that halab does not excuse a failure with the host's load.

import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

os.loadavg = () => [0, 0, 0];
syncBuiltinESMExports();
