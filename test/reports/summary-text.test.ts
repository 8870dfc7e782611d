import { describe, expect, test } from '@jest/globals';
import {
  entryText,
  githubReport,
  jsonReport,
  junitReport,
  markdownReport,
  outcomeOf,
  summariseRun,
  type RunEntry,
} from '../../reports/index.ts';
import { renderSections } from '../../reports/html/sections.ts';
import { checkTexts } from '../../reports/summary/check-texts.ts';
import type { RunResult, Verdict } from '../../sim/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

const base = runWithTraffic(`
duration: 4s
components:
  users: { type: clients, rate: 200/s, calls: { api: { timeout: 300ms, retries: 1 } } }
  api: { type: server, instances: 2, threads: 4, calls: { db: { cache: redis, retries: 1 } } }
  redis: { type: cache, capacity: 2 keys }
  db: { type: kv store, service time: 10ms }`);

const verdict = (check: string, status: Verdict['status'], more: Partial<Verdict> = {}): Verdict => ({
  check,
  kind: 'slo',
  status,
  message: `about-${check}`,
  ...more,
});

function entryWith(verdicts: readonly Verdict[], text = 'holds', met = false): RunEntry {
  const has = (status: string): boolean => verdicts.some((one) => one.status === status);
  const status = has('violated') ? 'violated' : has('undecided') ? 'undecided' : 'held';
  const checks = /^violates (.*)/.exec(text)?.slice(1) ?? [];
  return {
    result: { ...base, verdicts, status, expectation: { text, checks, met, why: '' } },
    replayCommand: 'orrery run',
  };
}

describe('the outcome of a run', () => {
  test.each([
    ['held', 'holds', true, '✓', 'passed'],
    [undefined, 'holds', true, '✓', 'completed'],
    ['violated', 'violates a', true, '✓', 'expected failure'],
    ['violated', 'may violate a', true, '✓', 'allowed failure'],
    ['held', 'may violate a', true, '✓', 'passed'],
    ['violated', 'holds', false, '✗', 'failed'],
    ['violated', 'violates b', false, '✗', 'failed'],
    ['held', 'violates a', false, '✗', 'unexpected pass'],
    ['undecided', 'holds', false, '?', 'undecided'],
  ] as const)('with a %s check, expecting "%s" (met: %s), is %s %s', (status, text, met, mark, outcome) => {
    const entry = entryWith(status === undefined ? [] : [verdict('a', status)], text, met);
    expect(outcomeOf(entry.result)).toBe(outcome);
    const marked = entryText(entry, { summary: true }).match(/^[✓✗?] .*/gm);
    expect(marked).toEqual([expect.stringContaining(`${mark} design  ${outcome.toUpperCase()} `)]);
    const reports = [junitReport([entry]), markdownReport(entry), ...(met ? [] : [githubReport([entry])])];
    for (const report of reports) expect(report).toContain(outcome.toUpperCase());
  });
});

describe('the checks', () => {
  const measured = { metric: 'lag', value: 25_000_000, comparison: '<=', threshold: 2_000_000, unit: 'us' } as const;
  const verdicts = [
    verdict('a', 'violated', { measured }),
    verdict('b', 'violated'),
    verdict('c', 'undecided', { pending: 731 }),
  ];

  test.each([
    ['an unexpected failure without the summary', entryText(entryWith(verdicts))],
    ['an expected failure with the summary', entryText(entryWith(verdicts, 'violates a, b', true), { summary: true })],
    ['the HTML report', renderSections(entryWith(verdicts).result).checks],
  ])('are all explained, with their measurements, in %s', (_, text) => {
    for (const part of ['about-a', 'about-b', 'about-c', '731']) expect(text).toContain(part);
    expect(text).toMatch(/25 s.*2 s/);
  });

  test('never round a value to the threshold that it missed', () => {
    const close = { ...measured, value: 0.98999, threshold: 0.99, unit: 'ratio', comparison: '>=' };
    expect(checkTexts({ check: 'a', status: 'violated', message: '', measured: close }).join()).toContain('98.999 %');
  });
});

describe('the summary', () => {
  test('fits 120 columns and keeps names as plain text', () => {
    const name = `<img src=x>\u001b[31m\n✗ ${'long'.repeat(60)}`;
    const renamed = JSON.stringify(base).replace(/"(users|db)\b/g, (_, old: string) =>
      JSON.stringify(old + name).slice(0, -1),
    );
    const result = { ...(JSON.parse(renamed) as RunResult), verdicts: [verdict(name, 'held', { message: name })] };
    const [, ...lines] = entryText({ result, replayCommand: '' }, { summary: true }).split('\n');
    expect(lines.filter((line) => line.includes('<img')).length).toBeGreaterThan(3);
    expect(lines.filter((line) => line.length > 120 || /^\S|\p{Cc}/u.test(line))).toEqual([]);
    expect(renderSections(result).summary).toContain('&lt;img');
    expect(renderSections(result).summary).not.toContain('<img');
  });

  test('is in the JSON report', () => {
    const { runs } = JSON.parse(jsonReport([{ result: base, replayCommand: '' }])) as { runs: object[] };
    expect(runs[0]).toMatchObject({
      summary: summariseRun(base),
      outcome: outcomeOf(base),
      warnings: expect.any(Array),
    });
  });
});
