/** `node --import` this file, and Umpire starts one worker. Each further one would load and compile the same code again. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';

os.availableParallelism = () => 1;
syncBuiltinESMExports();
