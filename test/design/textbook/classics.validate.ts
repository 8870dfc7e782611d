/** The lesson of a classic design does not depend on its seed. */
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { classicFile, listedClassics } from '../../../cli/load/classic-designs.ts';
import { headerOf } from '../../../reports/workbench/design-header.ts';
import { runDesign } from '../../support/run-design.ts';

const SEEDS = Array.from({ length: 10 }, (_, i) => String(i + 1));

test.each(listedClassics())('$name fails on ten seeds, and its fix holds on them', ({ name }) => {
  const text = readFileSync(classicFile(name), 'utf8');
  expect(SEEDS.filter((seed) => !runDesign(text, { seed }).expectation.met)).toEqual([]);
  expect(SEEDS.filter((seed) => runDesign(text, { seed, params: headerOf(text).fix }).status !== 'held')).toEqual([]);
});
