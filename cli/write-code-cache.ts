/** Writes the code cache of the standalone script. The build runs this in a new process, with default V8 flags. */
import { writeFileSync } from 'node:fs';
import { cacheOf, evaluate } from './host/cached-script.ts';
import type * as Standalone from './standalone.ts';

const [file = '', ...designs] = process.argv.slice(2);
const { script, exports } = evaluate(file);
for (const design of designs) await (exports as typeof Standalone).warmUp(design);
writeFileSync(cacheOf(file), script.createCachedData());
