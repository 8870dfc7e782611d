/** Each classic design fails as it says, is fixed by its variant, and is found by its title. */
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { classicFile, listedClassics } from '../../../cli/load/classic-designs.ts';
import { headerOf } from '../../../reports/workbench/design-header.ts';
import { attempt } from '../../support/attempt-command.ts';
import { oneIn } from '../../support/one-in.ts';

const jsonOf = async (...words) => JSON.parse((await attempt([...words, '--json'])).out.join('\n'));

const textOf = (name) => readFileSync(classicFile(name), 'utf8');

test.each(listedClassics())(
  '$name fits on a screen, and is the first result for its title',
  async ({ name, title }) => {
    expect(textOf(name).split('\n').length).toBeLessThan(30);
    expect((await jsonOf('list', '--bundled', title)).scenarios[0].name).toBe(name);
  },
);

oneIn(3, listedClassics())('$name fails as expected, and its fix passes without a warning @slow', async ({ name }) => {
  const fix = Object.entries(headerOf(textOf(name)).fix).flatMap((pair) => ['-p', pair.join('=')]);
  expect((await jsonOf('run', name)).runs).toMatchObject([{ outcome: 'expected failure' }]);
  expect((await jsonOf('run', name, ...fix)).runs).toMatchObject([{ result: { status: 'held' }, warnings: [] }]);
});
