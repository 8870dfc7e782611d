#!/usr/bin/env node
/** The `orrery` executable. It is built on its own, and chooses V8's settings and the loader for all other modules. */
import module from 'node:module';
import { fileURLToPath } from 'node:url';
import { VERSION } from '../sim/run/version.ts';
import { ScriptLoader } from './boot/script-loader.ts';
import { workloadOf } from './boot/workload.ts';
import { hasNodeFlags } from './host/run-thread.ts';
import { isDebugged } from '../harness/host/debugger.ts';
import { tuneFor } from './host/v8-settings.ts';
import type * as Entry from './run-command.ts';

const BUILD = new URL('..', import.meta.url);
const ENTRY = 'cli/run-command.js';

// A closed pipe, as with `head`, or a closed terminal must not change the exit code or the files written.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });

async function loadEntry(argv: readonly string[]): Promise<unknown> {
  const [command = ''] = argv;
  // Programs replace the host's globals and functions while modules load. Debuggers and coverage need the real files.
  const needsModules = hasNodeFlags() || isDebugged() || Boolean(process.env['NODE_V8_COVERAGE']);
  tuneFor(command, workloadOf(argv));
  if (!needsModules) return new ScriptLoader(fileURLToPath(BUILD), command).start(ENTRY);
  // A named import would fail on an older Node, before the command can say which version it needs.
  module.enableCompileCache();
  return import(new URL(ENTRY, BUILD).href);
}

const argv = process.argv.slice(2);
if (argv[0] === '--version' || argv[0] === '-V') process.stdout.write(`${VERSION}\n`);
else await ((await loadEntry(argv)) as typeof Entry).runCommand(argv);
