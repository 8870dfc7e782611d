/** Writes the code cache of the standalone script. It runs in a new process, with default V8 flags. */
import { renameSync, writeFileSync } from 'node:fs';
import { cacheOf, evaluate } from './host/cached-script.ts';
import { inPackage } from './host/package-paths.ts';
import type * as Standalone from './standalone.ts';

/** The cache contains the functions that these designs call. V8 compiles the others when they are needed. */
const WARM_UP = ['examples/journey/06-cache.yaml', 'examples/designs/retries.yaml'];

const [file = ''] = process.argv.slice(2);
const { script, exports } = evaluate(file);
for (const design of WARM_UP) await (exports as typeof Standalone).warmUp(inPackage(design));
const partial = `${file}.${process.pid}.cache`;
writeFileSync(partial, script.createCachedData());
renameSync(partial, cacheOf(file));
