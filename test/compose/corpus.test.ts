/**
 * Each folder of corpus/ is a small project of one shape that real ones have. Its plan.txt has the scenario that it becomes, with all notes.
 * `ORRERY_UPDATE=1 npm run unit -- test/compose/corpus` writes those files.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { withOverrides } from '../../cli/compose/files.ts';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import { composeRules } from '../../scripts/docs/compose-rules.ts';

const CORPUS = resolve('test/compose/corpus');
const PROJECTS = readdirSync(CORPUS).sort();
const RULES = await composeRules();

const snapshotOf = (name) => readFileSync(join(CORPUS, name, 'plan.txt'), 'utf8');

test.each(PROJECTS)('%s has the plan of its snapshot', (name) => {
  const folder = join(CORPUS, name);
  const text = scenarioText(readPlan(withOverrides(join(folder, 'compose.yaml')), folder), folder);
  if (process.env['ORRERY_UPDATE'] === '1') writeFileSync(join(folder, 'plan.txt'), text);
  expect(text).toBe(snapshotOf(name));
});

describe('the rules', () => {
  test('have different names', () => {
    expect(new Set(RULES.map(({ name }) => name)).size).toBe(RULES.length);
  });

  test.each(RULES.map(({ name }) => name))('%s applies to some project, and not to all', (rule) => {
    const applies = PROJECTS.map((name) => snapshotOf(name).includes(`[${rule}]`));
    expect(new Set(applies)).toEqual(new Set([true, false]));
  });
});
