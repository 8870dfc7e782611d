/** Searches the reference projects whose race is behind an obstacle, such as a sign-up or a wrong document. */
import { symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { backends } from './project.ts';
import { oneIn } from '../../support/one-in.ts';

const SEARCH = 'search compose.yaml --seed 1 --schedules 1 --jobs 1 --bail --json';
const backend = backends();

describe('the search of a reference project @slow', () => {
  oneIn(4, [
    ...['optional-sign-up-field', 'second-user-in-steps', 'postgres-tls', 'undocumented-route', 'gateway-prefix'].map(
      (name) => [name, 'POST /coins'],
    ),
    ['reference-by-name', 'POST /invitations'],
  ])(
    '%s finds the race',
    (name, route) => {
      const cwd = backend(`express/${name}`);
      symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
      const args = SEARCH.split(' ');
      const { status, stdout, stderr } = runOrrery(args, { cwd });
      expect({ status, stderr }).toEqual({ status: 1, stderr });
      expect(JSON.parse(stdout).findings).toMatchObject([{ experiment: { oracle: 'race', route } }]);
    },
    180_000,
  );
});
