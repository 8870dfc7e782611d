import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { journeyCsv, journeyPage, journeyText, type JourneyStep } from '../../reports/index.ts';
import { wordChanges } from '../../reports/base/word-diff.ts';

const trial = { kind: 'machines', nodes: ['a'], answered: 1, lost: 0, of: 100, counted: {} } as const;
const step: JourneyStep = {
  name: 'alone',
  question: 'Is one enough?',
  cost: 2,
  text: 'parts:\n  web: { is: store }\n',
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

  test('says what each step survives, what it adds, and where it is worse', () => {
    const text = journeyText(steps);
    expect(text).toMatch(/^alone +not yet: web$/m);
    expect(text).toMatch(/^apart +less available than before; new, and not survived: disk; not yet: web$/m);
    expect(text).toMatch(/^twins +survives now: web$/m);
  });

  test('says which steps the load does not need', () => {
    expect(journeyText(steps)).toContain('alone is enough for 200 requests a second');
    const crowded = [{ ...step, answered: 0.4 }, ...steps.slice(1)];
    expect(journeyText(crowded)).toMatch(/^apart .* needed$/m);
    expect(journeyText(crowded)).toMatch(/^twins .* not needed$/m);
    expect(journeyText([{ ...step, answered: 0.4 }])).toContain('no step bears 200 requests a second');
  });

  test('has a line for each step as CSV', () => {
    expect(journeyCsv(steps).trimEnd().split('\r\n')).toHaveLength(4);
  });

  test('has no time of answers where nobody is answered', () => {
    const dead = { ...step, answered: 0, p99: NaN };
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    expect(journeyPage(head, [dead], { style: '' }) + journeyText([dead]) + journeyCsv([dead])).not.toContain('NaN');
  });

  test('tells steps of one name apart on its page', () => {
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    const ids = [...journeyPage(head, [step, step], { style: '' }).matchAll(/ id="([^"]*)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('marks on its page what has changed in a design, and escapes what it says', () => {
    const head = { title: 'journey', question: '', seed: '1', command: 'orrery journey' };
    const odd = { ...step, name: 'odd', text: 'parts:\n  web: { is: server, works: <b> }\n' };
    const page = journeyPage(head, [step, odd], { style: '' });
    expect(page).toContain('<del>store</del>');
    expect(page).toContain('&lt;b&gt;');
    expect(page).not.toContain('<b>');
  });
});

test('changes of words give both texts back', () => {
  const text = fc
    .array(fc.constantFrom('web', ' ', '\n', '{', '}', 'copies:', '2'), { maxLength: 30 })
    .map((words) => words.join(''));
  fc.assert(
    fc.property(text, text, (before, after) => {
      const changes = wordChanges(before, after);
      const without = (is: string): string =>
        changes.flatMap((change) => (change.is === is ? [] : [change.text])).join('');
      expect(without('added')).toBe(before);
      expect(without('removed')).toBe(after);
    }),
  );
});
