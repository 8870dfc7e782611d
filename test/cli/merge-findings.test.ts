/** Compares the merged records of shards with an unsharded search over the same failures. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { mergeFindings } from '../../cli/search/shards/merge-findings.ts';
import { groupFailures, joinedRecords, type ShardRecord } from '../../harness/search/shard-record.ts';
import type { Finding } from '../../sim/index.ts';
import { NO_COVERAGE } from '../../sim/search/coverage/coverage.ts';
import { Findings, type Examined, type FailedSchedule, type Wanted } from '../../sim/search/results/findings.ts';

const CAUSES = ['crash@store', 'pause@store', 'partition@client+store', 'slow@client'];

const failed = fc.record({
  violated: fc.uniqueArray(fc.constantFrom('no lost write', 'no stale read'), { minLength: 1 }),
  way: fc.constantFrom('', 'twice'),
  causes: fc.uniqueArray(fc.constantFrom(...CAUSES), { minLength: 1 }),
});

/** A deterministic stand-in for shrinking. It keeps the last cause, or two causes for some indices. */
function examinedOf({ index, causes, ways }: FailedSchedule, { property }: Wanted): Examined {
  if (index % 13 === 7) return { index, property, runs: 3 };
  const left = causes.slice(index % 3 === 0 ? -2 : -1).toSorted();
  const finding = {
    property,
    way: ways[0] ?? '',
    index,
    count: 1,
    minimising: {},
    causes: left,
    schedule: left.map((kind) => ({ kind })),
    signature: [property, ways[0], ...left].join(' · '),
  } as unknown as Finding;
  return { index, property, finding, runs: 10 + (index % 5) };
}

/** Investigates every failure that is requested. */
function searched(failures: readonly FailedSchedule[]): Findings {
  const findings = new Findings({ nodes: [], minimised: true });
  for (const one of failures) findings.addFailed(one);
  for (let [next] = findings.wanted(1, false); next !== undefined; [next] = findings.wanted(1, false))
    findings.answer(next, examinedOf(failures.find(({ index }) => index === next?.index) as FailedSchedule, next));
  return findings;
}

function recordOf(failures: readonly FailedSchedule[]): ShardRecord {
  return { minimiseRuns: 300, futures: 0, failures: groupFailures(failures), examined: searched(failures).examined };
}

test('merged shards have the same findings, examples and counts as an unsharded search', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(failed, { maxLength: 40 }), fc.integer({ min: 2, max: 5 }), async (drawn, shards) => {
      const failures = drawn.map(({ way, ...one }, index) => ({ index, ways: one.violated.map(() => way), ...one }));
      const whole = searched(failures);
      const records = Array.from({ length: shards }, (_, shard) =>
        recordOf(failures.filter(({ index }) => index % shards === shard)),
      );
      const file = { unexamined: 0, parts: [], schedules: 0, events: 0, extraRuns: 0, coverage: NO_COVERAGE };
      const investigate = async (wanted) => {
        const { finding, runs } = examinedOf(failures[wanted.index] as FailedSchedule, wanted);
        return { begun: true, finding, runs };
      };
      const { findings } = await mergeFindings(file, records.reduce(joinedRecords), {
        workers: { size: 3, investigate },
      });
      const resultOf = ({ found, notReproduced, runs, unexamined }) => ({ found, notReproduced, runs, unexamined });
      expect(resultOf(findings)).toEqual(resultOf(whole));
    }),
  );
});
