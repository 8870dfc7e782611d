import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect } from '@jest/globals';
import { WatchedThread } from '../../cli/host/watched-thread.ts';
import { goBinaryFor } from '../../programs/wasi/go/build.ts';
import { temporaryProjects, withGo } from '../support/go.ts';

const project = temporaryProjects();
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
    const execArgv = ['--conditions=orrery-source', '--no-warnings'];
    const thread = new WatchedThread(new Worker(WORKER, { eval: true, execArgv }));
    const { code, message } = await thread.run(binary, () => 1).catch((lost) => lost.toExit());
    expect([code, message]).toEqual([3, expect.stringContaining(name)]);
    expect(message).not.toContain('--timeout');
  },
  300_000,
);
