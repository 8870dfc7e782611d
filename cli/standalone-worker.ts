/** The worker thread of `orrery run`, loaded from the standalone script. */
import { loadScript } from './host/cached-script.ts';
import { standaloneFile } from './host/standalone-run.ts';
import type * as Standalone from './standalone.ts';

await (loadScript(standaloneFile()) as typeof Standalone).serveTasks();
