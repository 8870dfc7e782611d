import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { checkVersions } from '../../cli/fleet/packages.ts';

test('no optional package has a range that could conflict with a project’s own version', () => {
  const { peerDependencies = {}, peerDependenciesMeta } = JSON.parse(readFileSync('package.json', 'utf8'));
  expect(Object.keys(peerDependenciesMeta).filter((name) => name in peerDependencies)).toEqual([]);
});

test.each([
  ['bullmq', ['6.9.0', '6.10.1'], ['5.70.0', '6.8.9', '7.0.0']],
  ['ioredis', ['5.0.0', '6.2.0'], ['4.28.5']],
  ['pg', ['8.0.0'], ['7.18.2']],
] as const)('a fleet checks the version of %s', (name, supported, others) => {
  expect(() => checkVersions([name])).not.toThrow();
  for (const version of supported) expect(() => checkVersions([name], () => version)).not.toThrow();
  for (const version of others) expect(() => checkVersions([name], () => version)).toThrow(version);
});
