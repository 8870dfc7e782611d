/** Lets Node load this project's TypeScript as it is: `node --import ./test/runner/typescript.mjs`. */
import { register } from 'node:module';

register('./hooks.mjs', import.meta.url);
// Without its types and comments a file has other lines, and a failure would name those.
process.setSourceMapsEnabled(true);
