import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { journeyCsv, journeyPage, journeyText, type JourneyStep } from '../../reports/index.ts';
import { wordChanges } from '../../reports/base/word-diff.ts';

const trial = { kind: 'machines', nodes: ['a'], answered: 1, lost: 0, of: 100, counted: {} } as const;
const step: JourneyStep = {
  name: 'alone',
  question: 'Is one enough?',
  cost: 2,
  text: 'components:\n  web: { type: cache }\n',
  answered: 1,
  p99: 20_000,
  load: 200,
  busiest: { part: 'web', share: 0.5 },
  availability: 0.99,
  trials: [{ ...trial, name: 'web', answered: 0 }],
};

describe('a journey', () => {
  const steps = [
    step,
    { ...step, name: 'apart', availability: 0.985, trials: [...step.trials, { ...trial, name: 'disk', answered: 0 }] },
    { ...step, name: 'twins', availability: 0.999, trials: [{ ...trial, name: 'web', lost: 9 }] },
  ];

  test('reports what each step survives, which weak points it adds, and where it is worse', () => {
    const text = journeyText(steps);
    expect(text).toMatch(/^alone +does not yet survive: web$/m);
    expect(text).toMatch(/^apart +lower availability than before; new weak point: disk; does not yet survive: web$/m);
    expect(text).toMatch(/^twins +now survives: web$/m);
  });

  test('reports which steps the load does not need', () => {
    expect(journeyText(steps)).toContain('alone is enough for 200 requests per second');
    const crowded = [{ ...step, answered: 0.4 }, ...steps.slice(1)];
    expect(journeyText(crowded)).toMatch(/^apart .* needed$/m);
    expect(journeyText(crowded)).toMatch(/^twins .* not needed$/m);
    expect(journeyText([{ ...step, answered: 0.4 }])).toContain('no step sustains 200 requests per second');
  });

  test('has one CSV line for each step', () => {
    expect(journeyCsv(steps).trimEnd().split('\r\n')).toHaveLength(4);
  });

  test('shows no latency if no request succeeds', () => {
    const dead = { ...step, answered: 0, p99: NaN };
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    expect(journeyPage(head, [dead], { style: '' }) + journeyText([dead]) + journeyCsv([dead])).not.toContain('NaN');
  });

  test('gives steps with the same name different ids in the HTML report', () => {
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    const ids = [...journeyPage(head, [step, step], { style: '' }).matchAll(/ id="([^"]*)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('highlights and escapes the changes to a design in the HTML report', () => {
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    const odd = { ...step, name: 'odd', text: 'components:\n  web: { type: server, works: <b> }\n' };
    const page = journeyPage(head, [step, odd], { style: '' });
    expect(page).toContain('<del>cache</del>');
    expect(page).toContain('&lt;b&gt;');
    expect(page).not.toContain('<b>');
  });
});

test('a word diff reproduces both texts', async () => {
  const text = fc
    .array(fc.constantFrom('web', ' ', '\n', '{', '}', 'instances:', '2'), { maxLength: 30 })
    .map((words) => words.join(''));
  await fc.assert(
    fc.property(text, text, (before, after) => {
      const changes = wordChanges(before, after);
      const without = (is: string): string =>
        changes.flatMap((change) => (change.is === is ? [] : [change.text])).join('');
      expect(without('added')).toBe(before);
      expect(without('removed')).toBe(after);
    }),
  );
});
