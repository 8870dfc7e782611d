import { cpSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { projects } from './project.ts';

const project = projects();

test('examples/polls gives its race without its document, and the repro needs no other result @slow @long', () => {
  const cwd = project();
  cpSync('examples/polls', cwd, { recursive: true });
  for (const file of ['openapi.yaml', 'server.js']) rmSync(join(cwd, file));
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const orrery = (line) => runOrrery(line.split(' '), { cwd });
  const { stdout } = orrery('search compose.yaml --seed 1 --schedules 0 --jobs 1 --bail --json --out out');
  expect(JSON.parse(stdout).findings).toMatchObject([
    { experiment: { oracle: 'race', route: 'POST /polls/{id}/votes' } },
  ]);
  const files = readdirSync(join(cwd, 'out'));
  const repro = files.find((name) => name.endsWith('.repro.json'));
  for (const name of files) if (name !== repro) rmSync(join(cwd, 'out', name), { recursive: true });
  expect(orrery(`run compose.yaml --faults out/${repro}`).status).toBe(1);
}, 180_000);
