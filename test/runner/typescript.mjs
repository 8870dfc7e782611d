/** Lets Node load this project's TypeScript as it is: `node --import ./test/runner/typescript.mjs`. */
import './register.mjs';

// Stripping types and comments shifts lines, so stack traces need source maps.
process.setSourceMapsEnabled(true);
