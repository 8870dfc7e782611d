import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { conditionsOf, siblingSeed, withExtension } from '../../sim/base/run-seed.ts';
import { eventually, finalState, ms, parseSchedule, replay, run, s } from '../../sim/index.ts';
import { notice, peers, searched } from './storm-scenarios.ts';

describe('the faults of the default search', () => {
  test.each([
    ['start', () => ms(200)],
    ['middle', () => s(5)],
    ['end', (duration) => duration - ms(100)],
  ])('reach the %s of the workload, and leave time to recover @slow', (_, sentAt) => {
    const [finding] = searched(notice(sentAt), 'partitions', { bail: true }).findings;
    expect(finding.schedule).toHaveLength(1);
    expect(replay(notice(sentAt), finding.repro).result).toMatchObject({
      status: 'violated',
      digest: finding.repro.digest,
    });
    const fixed = notice(sentAt, { repeats: true });
    const test = { seed: finding.regression.seed, faults: parseSchedule(finding.regression.faults) };
    expect([notice(sentAt), fixed].map((one) => run(one, test).status)).toEqual(['violated', 'held']);
    expect(searched(fixed, 'partitions')).toMatchObject({ held: 60 });
  });

  test('are summarised by their first and last moment', () => {
    const { faultTimes } = searched(peers(), 'mixed').coverage;
    expect(faultTimes).toEqual({ from: 0, until: s(3), duration: s(3), extension: ms(375), storms: 47 });
  });

  test('keep declared quiet periods, in runs of the declared length', () => {
    const scenario = peers({ nemesis: { limits: { quietBefore: '1s', quietAfter: '1s' } } });
    const { coverage, virtualTime } = searched(scenario, 'mixed');
    expect(coverage.faultTimes).toMatchObject({ from: s(1), until: s(2), extension: 0 });
    expect(virtualTime).toBe(60 * s(3));
  });

  test('leave as much time as a liveness check allows', () => {
    const late = (after) =>
      peers({ checks: () => [eventually('late', (view) => view.now > view.healedAt + after, { within: '4s' })] });
    const options = { strategy: 'storm', count: 5, minimiseRuns: 0 };
    expect(searched(late(s(3.5)), 'partitions', options)).toMatchObject({ held: 5 });
    expect(searched(late(s(4.5)), 'partitions', options)).toMatchObject({ violated: 5 });
  });

  test('raise no alarm for a check that only the longer run violates', () => {
    const counting = (ticks) =>
      peers({ checks: () => [finalState('counted', (view) => view.state('n1').ticks === ticks)] });
    const options = { strategy: 'storm', count: 5, minimiseRuns: 0 };
    expect(searched(counting(30), 'partitions', options)).toMatchObject({ violated: 0, unjudged: 5 });
    expect(searched(counting(29), 'partitions', options)).toMatchObject({ violated: 5 });
  });
});

describe('the extension in a seed', () => {
  test('lengthens the run, and the workload only on request', () => {
    const lengths = (seed) => {
      let workload;
      const { engine } = run(
        notice((duration) => (workload = duration)),
        { seed },
      );
      return [workload, engine.reached];
    };
    expect(['a/+2s', 'a/+2s-load', 'a+2s'].map(lengths)).toEqual([
      [s(10), s(12)],
      [s(12), s(12)],
      [s(10), s(10)],
    ]);
  });

  test('changes no random value', () => {
    expect(run(peers(), { seed: 'a/+0s' }).digest).toBe(run(peers(), { seed: 'a' }).digest);
  });

  test('is read back exactly, also from a sibling', async () => {
    const extensions = fc.record({
      by: fc.oneof(
        fc.nat(),
        fc.nat(1e6).map(ms),
        fc.nat(999).map((n) => s(60 * n)),
      ),
      hasLoad: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.string(), extensions, (name, extension) => {
        const seed = withExtension(`${name}/storm1`, extension);
        expect(conditionsOf(seed).base).toBe(`${name}/storm1`);
        expect(conditionsOf(siblingSeed(seed, 2)).extension).toEqual({ ...extension });
        expect(conditionsOf(siblingSeed(seed, 2)).isStorm).toBe(true);
      }),
    );
  });
});
