/** The shrinking of an exercise, against a failure whose condition is a plain function of its choices. */
import { describe, expect, test } from '@jest/globals';
import { shrinkChoices } from '../../sim/search/shrinking/minimise-choices.ts';
import { ShrinkState } from '../../sim/search/shrinking/shrink-state.ts';
import { Oracle } from '../../sim/search/trials/oracle.ts';
import { after, property, runsWhere, trialOf } from './stub-runs.ts';

describe('the choices of an exercise', () => {
  const use = (fields) => ({ action: 'use', ...fields });
  const callsIn = (choices) => Object.values(choices).filter(({ action }) => action);
  const numbered = (calls) => Object.fromEntries(calls.map((call, i) => [`call ${i + 1}`, call]));
  const shrunk = (choices, fails, calmChoices = {}) =>
    after(
      (m) => shrinkChoices(m, { choices, calmChoices, aliases: {} }),
      trialOf([]),
      ({ limited }) => fails(callsIn(limited.choices), limited.choices),
    ).limited?.choices;

  test.each([
    [
      'unneeded calls, fields and waits go, and ids start at 1',
      { 'call 3': use({ at: 9 }), 'call 7': use({ key: 'b', cancel: 4 }), 'task(3) #1': { wait: 5 } },
      (calls) => calls.some(({ key }) => key === 'b'),
      { 'call 1': use({ key: 'b' }) },
    ],
    [
      'references follow the new ids',
      { 'call 4': use(), 'call 9': use({ after: 'call 4' }), 'db.set(a, 9) #1': { fails: true } },
      (calls, all) => calls.length > 1 && calls[1].after in all && Object.values(all).some(({ fails }) => fails),
      { 'call 1': use(), 'call 2': use({ after: 'call 1' }), 'db.set(a, 2) #1': { fails: true } },
    ],
    ['ids stay if the failure needs them', { 'call 4': use() }, (_, all) => 'call 4' in all, { 'call 4': use() }],
    [
      'times start at 0, and numbers become round with their sign',
      numbered([use({ at: 1_000, cancel: -7 }), use({ at: 1_347, ends: 275 })]),
      ([a, b]) => b?.at - a?.at >= 330 && b.at - a.at < 400 && a.cancel < 0 && b.ends >= 200,
      numbered([use({ at: 0, cancel: -1 }), use({ at: 340, ends: 200 })]),
    ],
    [
      'microtasks keep only their order',
      numbered([use({ microtasks: 8 }), use({ microtasks: 5 }), use()]),
      ([a, b, c]) => c !== undefined && a.microtasks > b.microtasks,
      numbered([use({ microtasks: 2 }), use({ microtasks: 1 }), use()]),
    ],
    [
      'a call goes together with the use of a fake that it causes',
      { ...numbered([use(), use(), use()]), 'connect() #3': { fails: true } },
      (calls, all) => all[`connect() #${calls.length}`]?.fails === true && calls.length > 0,
      { 'call 1': use(), 'connect() #1': { fails: true } },
    ],
    [
      'a cancellation waits for fewer fakes when a call goes',
      numbered([use(), use(), use({ ends: 3 })]),
      (calls) => calls.at(-1)?.ends === calls.length,
      numbered([use({ ends: 1 })]),
    ],
    [
      'calls that take turns go in pairs',
      numbered(Array(14).fill(use())),
      (calls) => calls.length >= 10 && calls.length % 2 === 0,
      numbered(Array(10).fill(use())),
    ],
    [
      'only the calls that have a time are moved to 0',
      { ...numbered([use({ at: 500 }), use({ at: 500 })]), 'task() #1': { fails: true } },
      ([a, b], all) => b?.at >= 0 && a.at === b.at && all['task() #1']?.fails === true,
      { ...numbered([use({ at: 0 }), use({ at: 0 })]), 'task() #1': { fails: true } },
    ],
    [
      'calls lose their gaps together',
      numbered([use({ gap: 3 }), use({ key: 'a' }), use({ gap: 3 })]),
      ([a, b, c]) => c !== undefined && a.gap === c.gap && b.key === 'a',
      numbered([use(), use({ key: 'a' }), use()]),
    ],
    [
      'a number in the name of a fake stays if it is no call',
      { 'call 4': use(), 'get(77) #1': { fails: true } },
      (calls, all) => calls.length > 0 && Object.values(all).some(({ fails }) => fails),
      { 'call 1': use(), 'get(77) #1': { fails: true } },
    ],
    [
      'a call goes once a wait that needed it has gone, or is shorter in a later round',
      { ...numbered([...'abc'].map((key) => use({ key }))), 'x() #1': { wait: 5 }, 'y() #1': { wait: 70 } },
      (calls, { 'x() #1': x, 'y() #1': y }) => {
        const has = (key) => calls.some((call) => call.key === key);
        return has('b') && y?.wait > 0 && (has('a') || x === undefined) && (has('c') || y.wait === 1);
      },
      { ...numbered([use({ key: 'b' })]), 'y() #1': { wait: 1 } },
    ],
    [
      'many calls become a plain burst',
      { ...numbered(Array.from({ length: 40 }, (_, at) => use({ at }))), 'task() #2': { wait: 70 } },
      (calls, all) => calls.length >= 19 && 'task() #2' in all,
      { ...numbered(Array(19).fill(use())), 'task() #2': {} },
    ],
  ])('%s', (_, choices, fails, expected) => {
    expect(shrunk(choices, fails)).toEqual(expected);
  });

  test('a burst is bisected in fewer runs than it has calls, and reports no single steps', () => {
    const choices = numbered(Array.from({ length: 200 }, (_, at) => use({ at })));
    let reports = 0;
    const pass = (m) => {
      m.onStep = () => reports++;
      shrinkChoices(m, { choices, calmChoices: {}, aliases: {} });
      m.onStep();
    };
    const { tried } = after(pass, trialOf([]), ({ limited }) => callsIn(limited.choices).length >= 37);
    const sizes = tried.slice(0, 11).map(({ limited }) => callsIn(limited.choices).length);
    expect([sizes.includes(37), callsIn(tried[1].limited.choices), reports]).toEqual([true, Array(200).fill(use()), 1]);
  });

  test('the choices that a run has not used are dropped without further runs', () => {
    const used = { 'call 1': use() };
    const details = ({ limited }) => ({ limited, exercise: { choices: used } });
    const runs = runsWhere(({ limited }) => 'call 1' in limited.choices, 'always', { details });
    const m = new ShrinkState(new Oracle(runs, { property, budget: 99 }), trialOf([]));
    shrinkChoices(m, { choices: { ...used, 'unused() #1': { wait: 5 } }, calmChoices: {}, aliases: {} });
    expect(runs.tried.slice(1).filter(({ limited }) => 'unused() #1' in limited.choices)).toEqual([]);
    expect(m.trial.limited.choices).toEqual(used);
  });

  test('the calls of the test of recovery join the workload if the failure needs them', () => {
    const fails = (calls) => calls.some(({ key }) => key === 'c');
    expect(shrunk({ 'call 1': use() }, fails, { 'call 2': use({ key: 'c' }) })).toEqual({
      'call 1': use({ key: 'c' }),
    });
    expect(shrunk({ 'call 1': use() }, fails)).toBeUndefined();
  });
});
