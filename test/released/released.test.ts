/** What programs and command lines written against version 0.1.0 rely on. api.test.ts compares the names of types, which 0.2.0 all kept. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import * as models from './models.ts';
import * as orrery from './orrery.ts';
import * as reports from './reports.ts';
import * as scenarios from './scenarios.ts';
import * as testing from './testing.ts';

const doors: readonly (readonly [string, object, number])[] = [
  ['orrery', orrery, 232],
  ['orrery/models', models, 265],
  ['orrery/scenarios', scenarios, 1],
  ['orrery/reports', reports, 36],
  ['orrery/testing', testing, 7],
];

test.each(doors)('%s offers every value that it offered in 0.1.0', (_door, names, count) => {
  const values = Object.entries(names);
  expect(values.filter(([, value]) => value === undefined)).toEqual([]);
  expect(values).toHaveLength(count);
});

const flags = JSON.parse(readFileSync(new URL('flags.json', import.meta.url), 'utf8')) as Record<string, string[]>;

test.each(Object.entries(flags))('orrery %s takes every flag that it took in 0.1.0 @slow', (command, known) => {
  const { stdout } = runOrrery([command, '--help']);
  const words = stdout.split(/[\s,]+/);
  expect(known.filter((flag) => !words.includes(flag))).toEqual([]);
  expect(known).toContain('--help');
});
