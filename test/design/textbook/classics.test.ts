/** Each classic design fails as it says, is fixed by its variant, and is found by its title. */
import { describe, expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { classicFile, listedClassics } from '../../../cli/load/classic-designs.ts';
import { headerOf } from '../../../reports/workbench/design-header.ts';
import { attempt } from '../../support/attempt-command.ts';

const jsonOf = async (...words) => JSON.parse((await attempt([...words, '--json'])).out.join('\n'));

describe.each(listedClassics())('$name', ({ name, title }) => {
  const text = readFileSync(classicFile(name), 'utf8');

  test('fits on a screen, and is the first result for its title', async () => {
    expect(text.split('\n').length).toBeLessThan(30);
    expect((await jsonOf('list', '--bundled', title)).scenarios[0].name).toBe(name);
  });

  test('fails as expected, and passes without a warning once it is fixed @slow', async () => {
    const fix = Object.entries(headerOf(text).fix).flatMap((pair) => ['-p', pair.join('=')]);
    expect((await jsonOf('run', name)).runs).toMatchObject([{ outcome: 'expected failure' }]);
    expect((await jsonOf('run', name, ...fix)).runs).toMatchObject([{ result: { status: 'held' }, warnings: [] }]);
  });
});
