import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { goBinaryFor } from '../../programs/wasi/go/build.ts';
import { withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');
const urlOf = (path) => JSON.stringify(new URL(path, import.meta.url).href);

// The program runs as a handler, for which the watchdog waits 2 seconds instead of 30.
const WORKER = `import(${urlOf('../runner/register.mjs')})
  .then(() => import(${urlOf('../../cli/host/run-activity.ts')}))
  .then(({ serve }) => serve(async (file, pulse) => {
    const wasi = new (require('node:wasi').WASI)({ version: 'preview1', args: ['app'] });
    const imports = { wasi_snapshot_preview1: wasi.wasiImport, orrery: { may_preempt: () => 1 } };
    const { instance } = await WebAssembly.instantiate(require('node:fs').readFileSync(file), imports);
    pulse.begins('handler');
    pulse.beat();
    wasi.start(instance);
  }));`;

const MAIN = `import(${urlOf('../runner/register.mjs')})
  .then(() => import(${urlOf('../../harness/threads/watched-thread.ts')}))
  .then(async ({ WatchedThread }) => {
    const { exitIfLost } = await import(${urlOf('../../cli/host/lost-runs.ts')});
    const worker = new (require('node:worker_threads').Worker)(${JSON.stringify(WORKER)}, { eval: true });
    const { code, message } = await new WatchedThread(worker).run(process.argv[1], () => 1).catch(exitIfLost);
    console.log(JSON.stringify({ code, message }));
  });`;

withGo.each([
  ['func() { for !raft.IsLeader {} }', 'main.main.func1'],
  ['raft.Await', 'raft.Await'],
])(
  'the goroutine %s cannot be preempted, so it is named and there is no verdict',
  async (goroutine, name) => {
    const folder = project({
      'go.mod': 'module example.com/app\n\ngo 1.24\n',
      'main.go': `package main\nimport "example.com/app/raft"\nfunc main() { go ${goroutine}(); select {} }\n`,
      'raft/raft.go': 'package raft\nvar IsLeader bool\nfunc Await() { for !IsLeader {} }\n',
    });
    const binary = goBinaryFor(join(folder, 'main.go'), 'main');
    const args = ['--conditions=orrery-source', '--no-warnings', '--eval', MAIN, binary];
    const { code, message } = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 200_000 }));
    expect([code, message]).toEqual([3, expect.stringContaining(name)]);
    expect(message).not.toContain('--timeout');
  },
  300_000,
);
