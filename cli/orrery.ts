#!/usr/bin/env node
/** The command line. Trivial flags are answered before yargs is loaded (it costs about 100 ms). */
import { VERSION } from '../sim/run/version.ts';
import { keepCompiled, optimiseLater } from './host/v8-settings.ts';
import { restartWhenNeeded } from './host/node-flags.ts';
import { oldBuildWarning } from './host/stale-build.ts';

// A reader that goes away, as `head` does, or a terminal that is closed changes neither the verdict nor what is written.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });

/** Ends the process when all is written, whatever a scenario file has left running. */
async function end(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr])
    await new Promise<void>((written) => void stream.write('', () => written()));
  process.exit(code);
}

const [first] = process.argv.slice(2);
if (first === '--version' || first === '-V') {
  process.stdout.write(`${VERSION}\n`);
} else {
  optimiseLater();
  keepCompiled();
  const warning = oldBuildWarning();
  // Scripts for completion take every line as a word to offer.
  if (warning !== undefined && first !== '--get-yargs-completions') process.stderr.write(`${warning}\n`);
  restartWhenNeeded();
  const { main } = await import('./main.ts');
  await end(await main(process.argv.slice(2)));
}
