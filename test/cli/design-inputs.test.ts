/** Runs small designs whose warnings or results are easy to get wrong. */
import { describe, expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { noticedIn } from '../support/run-design.ts';
import { oneIn } from '../support/one-in.ts';

const fileOf = (name) => `test/fixtures/designs/${name}.yaml`;
const runOf = async (name) => JSON.parse((await attempt(['run', fileOf(name), '--json'])).out.join('\n')).runs[0];

describe('a reference design @slow', () => {
  oneIn(2, [
    ['loss-exits-zero', ['lost-work']],
    ['outside-every-zone', ['unplaced-component']],
    ['call-never-made', ['ineffective-setting']],
    ['default-hides-duplicates', ['repeated-work']],
    ['write-reaches-no-store', ['misrouted-work']],
    ['harmful-advice', []],
    ['false-saturation', []],
    ['log-consumer-cannot-call', []],
    ['limit-per-key', []],
    ['warning-about-declared-behaviour', []],
    ['overload-never-decided', []],
  ])('%s has the diagnostics %j', async (name, codes) => {
    expect(noticedIn((await runOf(name)).result).map(({ code }) => code)).toEqual(codes);
  });

  test('has its stale reads counted at any size', async () => {
    expect((await runOf('audit-skipped-at-scale')).result.staleness).toMatchObject([{ subject: 'shoppers' }]);
  });

  test('reports the error of its longer run', async () => {
    expect((await runOf('undecided-without-cause')).report.untested[0].message).toContain('sold-out');
  });

  test('with long jobs has nearly the capacity of its pool', async () => {
    const flags = [
      '--load',
      'uploads.rate',
      '--slo',
      'queue delay < 60s',
      '-n',
      '3',
      '--precision',
      '0.1',
      '--seed',
      '1',
    ];
    const { out } = await attempt(['capacity', fileOf('false-saturation'), ...flags, '--json']);
    const perMinute = 60 * JSON.parse(out.join('\n')).answer.highest;
    expect(perMinute).toBeGreaterThan(12);
    expect(perMinute).toBeLessThan(20);
  });
});
