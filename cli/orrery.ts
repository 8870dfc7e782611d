#!/usr/bin/env node
/** The `orrery` executable. It handles `--version` before loading yargs, which takes about 100 ms. */
import { VERSION } from '../sim/run/version.ts';
import { useCompileCache, optimiseLater } from './host/v8-settings.ts';
import { restartForCompose, restartWhenNeeded } from './host/node-flags.ts';
import { staleBuildWarning } from './host/stale-build.ts';
import { keepThread, startDesignThread } from './host/run-thread.ts';
import { endProcess } from './host/end-process.ts';

// A closed pipe, as with `head`, or a closed terminal must not change the exit code or the files written.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });

/** The usual names of Compose files. Others are recognised by their content, when they are loaded. */
const COMPOSE_NAME = /(?:^|[\\/])(?:docker-)?compose\b[^\\/]*$/i;

async function runCommand(argv: readonly string[]): Promise<number> {
  const [first, ...others] = argv;
  const yamlFiles = others.filter((word) => /\.ya?ml(#.*)?$/i.test(word));
  const runsCompose = ['run', 'search'].includes(first ?? '') && yamlFiles.some((word) => COMPOSE_NAME.test(word));
  restartWhenNeeded();
  if (runsCompose) await restartForCompose();
  const runsOneDesign = first === 'run' && yamlFiles.length === 1 && !runsCompose;
  if (runsOneDesign) keepThread(startDesignThread());
  // Completion scripts would treat the warning as a candidate.
  const warning = first === '--get-yargs-completions' ? undefined : staleBuildWarning();
  if (warning !== undefined) process.stderr.write(`${warning}\n`);
  const { main } = await import('./main.ts');
  // This comes after the import, because changing a V8 flag invalidates the precompiled code of Node's own modules.
  if (!runsOneDesign) optimiseLater();
  return main(argv);
}

const argv = process.argv.slice(2);
if (argv[0] === '--version' || argv[0] === '-V') {
  process.stdout.write(`${VERSION}\n`);
} else {
  useCompileCache();
  await endProcess(await runCommand(argv));
}
