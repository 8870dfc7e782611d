/** A bundled scenario that has been renamed still runs, replays and reports under its old name. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from '@jest/globals';
import { withPageEngine } from '../../cli/html/engine.ts';
import { sharedEngine } from '../../harness/pages/write-reports.ts';
import { resolveScenarios } from '../../cli/load/load-scenario.ts';
import { scenarioFrom } from '../../cli/load/scenario-source.ts';
import { allScenarios } from '../../cli/load/bundled-scenarios.ts';
import { SCENARIO_FILES, SCENARIO_NAMES } from '../../compat/scenario-names.ts';
import { bundledScenarios, questions, scenarios } from '../../scenarios/index.ts';
import { reproOf, run, type Scenario } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';
import { orrery } from './run-files.ts';

const folder = temporaryFolder('old-names');

const names = bundledScenarios.map(({ name }) => name);
const resolved = async (...words: string[]) => (await resolveScenarios(words)).map(({ scenario }) => scenario.name);
const terminal = { out() {}, err() {}, colour: false };

test('every old name leads to one scenario or file, and is not in use', () => {
  expect([...SCENARIO_NAMES].filter(([old, current]) => names.includes(old) || !names.includes(current))).toEqual([]);
  expect(new Set(SCENARIO_NAMES.values()).size).toBe(SCENARIO_NAMES.size);
  const exists = (stem: string) => existsSync(`scenarios/${stem}.ts`);
  expect([...SCENARIO_FILES].filter(([old, current]) => exists(old) || !exists(current))).toEqual([]);
});

test('the deprecated exports have each scenario once, under its old name', () => {
  const old = scenarios.map(({ name }) => name);
  expect(old).toEqual(old.toSorted());
  expect(old).toEqual(expect.arrayContaining([...SCENARIO_NAMES.keys()]));
  expect(old.length).toBe(names.length);
  expect(new Set(questions.flat())).toEqual(new Set(scenarios));
});

test('a run under the old name differs only in the name', () => {
  const old = scenarios.find(({ name }) => name === 'lone-ticket-server') as Scenario;
  const current = bundledScenarios.find(({ name }) => name === 'ticket-server-spof') as Scenario;
  expect(reproOf(run(old, { seed: old.seed }))).toEqual({
    ...reproOf(run(current, { seed: current.seed })),
    scenario: 'lone-ticket-server',
  });
});

describe('a command', () => {
  test('accepts every old name @slow', async () => {
    expect(await resolved(...SCENARIO_NAMES.keys())).toEqual([...SCENARIO_NAMES.keys()]);
  });

  test.each([
    [['worked-*'], ['worked-twice', 'worked-twice-extended']],
    [['dead-backend*'], ['dead-backend', 'dead-backend-health-checks']],
    [['*'], allScenarios.map(({ name }) => name)],
    [['worked-twice', 'visibility-timeout'], ['worked-twice']],
    [['scenarios/poison.ts'], ['poison-blocks', 'poison-set-aside']],
    [['scenarios/worked-twice.ts#worked-twice-extended'], ['worked-twice-extended']],
  ])('resolves %j', async (words, expected) => {
    expect(await resolved(...words)).toEqual(expected);
  });

  test('does not take a missing file in another folder for a renamed one', async () => {
    await expect(resolved('designs/poison.ts')).rejects.toMatchObject({ field: 'scenario file' });
  });

  test('suggests the current name for a misspelt old one', async () => {
    await expect(resolved('worked-twise')).rejects.toThrow('visibility-timeout');
  });

  test.each([
    [{ scenario: 'worked-twice' }, undefined, 'worked-twice'],
    [{ scenario: 'worked-twice' }, 'visibility-timeout', 'visibility-timeout'],
    [{ scenario: 'worked-twice-extended', file: 'scenarios/worked-twice.ts' }, undefined, 'worked-twice-extended'],
  ])('finds the stored scenario %j with --scenario %s', async (stored, instead, name) => {
    expect((await scenarioFrom(stored, 'a.repro.json', instead, terminal)).scenario.name).toBe(name);
  });

  test('reports the old name, names its files after it and replays them @slow', () => {
    const { stdout } = orrery('run', 'lone-ticket-server', '--json', '-r', 'html', '--pages', 'quick', '--out', folder);
    const [{ result }] = JSON.parse(stdout).runs;
    expect(result.scenario).toBe('lone-ticket-server');
    expect(readdirSync(folder)).toContain('lone-ticket-server-lone-ticket-server.html');
    writeFileSync(join(folder, 'a.repro.json'), JSON.stringify(reproOf(result)));
    expect(orrery('replay', join(folder, 'a.repro.json'), '--out', folder).stdout).toContain('identical');
  });
});

test('the script of an HTML report offers the old name @slow', async () => {
  const [loaded] = await resolveScenarios(['lone-ticket-server']);
  const replies: unknown[] = [];
  const self = { postMessage: (reply: unknown) => replies.push(reply), onmessage: (_event: unknown) => {} };
  runInNewContext(`${sharedEngine()};${(await withPageEngine(loaded!)).pageScript}`, {
    self,
    TextEncoder,
    TextDecoder,
  });
  self.onmessage({ data: { id: 1, ask: { name: 'describe', scenario: 'lone-ticket-server' } } });
  expect(replies).toMatchObject([{ answer: { params: [{ name: 'rate' }] } }]);
});
