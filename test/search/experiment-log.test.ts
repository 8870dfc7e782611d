import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { joinedLogs, ownsBatch, wantedRuns } from '../../sim/search/results/experiment-log.ts';
import { resultsOf } from '../../sim/search/results/experiment-summary.ts';
import '../support/property-seed.ts';

const EMPTY = { batches: [], executions: 0, tested: [], untested: [], suspects: [] };
const suspects = fc.array(fc.record({ cause: fc.constantFrom('a', 'b', 'c'), repeats: fc.boolean() }), {
  maxLength: 4,
});
const plans = fc.array(suspects, { maxLength: 5 });
const all = () => true;

function outcomeOf({ name, task, proves }, plan) {
  if (proves !== undefined) return task.plan.repeats ? { finding: { signature: name } } : {};
  const own = plan[task.plan.batch].map(({ cause, repeats }) => ({
    oracle: 'race',
    cause,
    route: `POST /${cause}`,
    proof: { stage: 'proof', plan: { repeats } },
  }));
  return { report: { ...EMPTY, executions: 1, suspects: own } };
}

/** Completes one wanted run at a time. `picks` says which. */
function logOf(plan, owns, picks = [0]) {
  const batches = plan.map((_, batch) => ({ oracle: 'race', routes: ['POST /'], task: { plan: { batch } } }));
  const log = { runs: { x: { report: { ...EMPTY, batches } } }, uses: {} };
  for (let step = 0; ; step++) {
    const wanted = Object.values(wantedRuns(log, owns)).flat();
    if (wanted.length === 0) return log;
    const request = wanted[picks[step % picks.length] % wanted.length];
    log.runs[request.name] = outcomeOf(request, plan);
  }
}

test('a finding is the first of three suspects of its cause that repeats, for any order of runs and any shards', async () => {
  await fc.assert(
    fc.property(plans, fc.array(fc.nat(9), { minLength: 1 }), fc.integer({ min: 2, max: 4 }), (plan, picks, of) => {
      const named = plan.flatMap((own, batch) => own.map((one, i) => ({ ...one, name: `x${batch}-${i}` })));
      const expected = named.filter((one, i) => {
        const earlier = named.slice(0, i).filter(({ cause }) => cause === one.cause);
        return one.repeats && earlier.length < 3 && !earlier.some(({ repeats }) => repeats);
      });
      const log = logOf(plan, all);
      const results = resultsOf(log, all);
      expect(results.findings.map(({ signature }) => signature)).toEqual(expected.map(({ name }) => name));
      expect(results.summary.untested).toHaveLength(new Set(named.map(({ cause }) => cause)).size - expected.length);
      expect(logOf(plan, all, picks)).toEqual(log);
      const shards = Array.from({ length: of }, (_, i) =>
        logOf(plan, (batch) => ownsBatch({ number: i + 1, of }, batch)),
      );
      expect(resultsOf(shards.reduce(joinedLogs), all)).toEqual(results);
    }),
  );
});

test.each([{}, { x: { failure: 'used up the memory of its worker' } }])(
  'without a survey, nothing is tested',
  (runs) => {
    const { summary } = resultsOf({ runs, uses: {} }, all);
    expect(summary).toMatchObject({
      tested: [],
      untested: [{ code: expect.stringMatching(/^(search-stopped|run-failed)$/) }],
    });
  },
);

test('a proof with a harmless difference is a warning, unless another proof of its cause fails', () => {
  const suspect = { oracle: 'race', cause: 'a', route: 'POST /a', message: 'stock', ignore: ['stock', 'audit'] };
  const harmless = { code: 'log-table', message: 'audit', ignore: ['audit'] };
  const summaryAfter = (second) => {
    const x = { report: { ...EMPTY, batches: [{ oracle: 'race', routes: ['POST /a'] }] } };
    const x0 = { report: { ...EMPTY, suspects: [suspect, suspect] } };
    return resultsOf({ runs: { x, x0, 'x0-0': { harmless }, 'x0-1': second }, uses: {} }, all).summary;
  };
  for (const second of [{}, { harmless }])
    expect(summaryAfter(second)).toMatchObject({ harmless: [{ route: 'POST /a', ...harmless }], untested: [] });
  expect(summaryAfter({ finding: {} })).toMatchObject({ harmless: [], untested: [] });
  expect(summaryAfter(undefined).untested).toHaveLength(1);
});
