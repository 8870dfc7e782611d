/**
 * Planted outages: recovery, the longest outage, windowed SLOs and weak points must agree with oracles that only count
 * requests in the raw history. A handful of failures proves nothing, so between clear harm and none, either result passes.
 */
import { expect, test } from '@jest/globals';
import { baselineRun, crash, faultImpact, isolate, pause, run, s } from '../../../sim/index.ts';
import { scenarioFrom, verdictOf } from '../../support/run-design.ts';
import { outageDesign } from './outage-designs.ts';

const failures = (requests) => requests.filter(({ outcome }) => outcome !== 'ok');
const startOf = ({ intendedAt, invokedAt }) => intendedAt ?? invokedAt;
const between = (requests, from, to = Infinity) => requests.filter((one) => startOf(one) >= from && startOf(one) < to);

/** Returns all requests that can reach the target, their reads and their writes. Nothing else makes them fail. */
function exposed({ operations }, { hasEndpoints, kinds }) {
  const all = operations.filter(({ endpoint }) => !hasEndpoints || endpoint === 'planted');
  return [all, ...kinds.map((kind) => all.filter(({ f }) => f === kind))];
}

/** Returns the series of at least six consecutive failures. */
const streaks = (requests) =>
  [
    ...requests
      .map(({ outcome }) => (outcome === 'ok' ? '.' : 'x'))
      .join('')
      .matchAll(/x{6,}/g),
  ].map((found) => requests.slice(found.index, found.index + found[0].length));
const lengthOf = (requests) => (requests.length === 0 ? 0 : startOf(requests.at(-1)) - startOf(requests[0]));

function recovery(result, design) {
  const deadline = s(design.fault.at + (design.fault.for ?? 0) + 2);
  const { status } = verdictOf(result, 'recovery');
  const classes = exposed(result, design);
  // The history does not show the writes of an async call. They can stay down if the fault lasts or opens a circuit breaker.
  const mayDropWrites =
    design.hasAsyncCall && (design.fault.for === undefined || design.text.includes('circuit breaker'));
  if (failures(between(classes[0], deadline)).length === 0)
    return mayDropWrites ? ['unclear', true] : ['healthy', status !== 'violated', status];
  const isHarmed = classes.some((requests) => {
    const before = between(requests, 0, s(4.5)).length;
    const late = between(requests, deadline);
    const failed = failures(late).length;
    const isDown = before > 0 && streaks(late)[0]?.length === failed;
    return isDown || (before >= 60 && failed >= 30 && failed > 0.3 * late.length);
  });
  return isHarmed ? ['harmed', status === 'violated', status] : ['unclear', true];
}

/** If the failures are one series, the reported recovery is its end. */
function recoveryTime(result, design) {
  const [{ from, classes = [], ...whole }] = result.recovery;
  const [requests] = exposed(result, design);
  const own = design.hasEndpoints ? classes.find(({ endpoint }) => endpoint === 'planted') : whole;
  const failed = failures(between(requests, from));
  if (between(requests, 0, s(4.5)).length === 0 || between(requests, from).length === 0) return ['unclear', true];
  if (failed.length === 0) return ['healthy', own.service === 'up' && own.timeUs < s(0.5), own];
  if (streaks(between(requests, from))[0]?.length !== failed.length) return ['unclear', !Number.isNaN(own.timeUs), own];
  const isRight =
    failed.at(-1) === requests.at(-1)
      ? own.timeUs === null && own.service !== 'up' && whole.status === 'not recovered'
      : Math.abs(from + own.timeUs - startOf(failed.at(-1))) < s(0.5) && (whole.timeUs ?? Infinity) >= own.timeUs;
  return ['harmed', isRight, own];
}

function longestOutage(result, design) {
  const classes = exposed(result, design);
  const [{ longestOutageUs, classes: parts = [] }] = result.recovery;
  const unbroken = classes.filter((requests) => streaks(requests)[0]?.length === failures(requests).length);
  const least = Math.max(0, ...unbroken.map((requests) => lengthOf(failures(requests))));
  const most = lengthOf(failures(classes[0]));
  if (failures(classes[0]).length === 0) return ['healthy', longestOutageUs === 0, longestOutageUs];
  // Random failures next to the outage can lengthen that of the whole group.
  const own = design.hasEndpoints
    ? parts.find(({ endpoint }) => endpoint === 'planted').longestOutageUs
    : longestOutageUs;
  return [
    least > 0 ? 'harmed' : 'unclear',
    longestOutageUs >= least && own <= most,
    { least, longestOutageUs, own, most },
  ];
}

const windowed =
  (title, isGood) =>
  (result, { slo }) => {
    const { operations } = result;
    const length = s(slo.window);
    const step = s(slo.window) / 10;
    const starts = operations.map(startOf);
    let worst = 1;
    for (let from = 0; from + length - step <= Math.max(...starts); from += step) {
      const requests = from + step > Math.min(...starts) ? between(operations, from, from + length) : [];
      if (requests.length > 0) worst = Math.min(worst, requests.filter(isGood).length / requests.length);
    }
    const { status, measured } = verdictOf(result, title);
    const isHarmed = worst < slo.percent / 100;
    const agrees = measured.value === worst && status === (isHarmed ? 'violated' : 'held');
    return [isHarmed ? 'harmed' : 'healthy', agrees, { worst, measured }];
  };

function weakPoint({ seed }, design, scenario) {
  const window = { at: s(3), for: s(12) };
  const impact = faultImpact(
    scenario,
    { kind: design.scanned, nodes: ['target'] },
    baselineRun(scenario, { seed, ...window }),
  );
  const fault = { kill: crash, pause, 'cut off': isolate }[design.scanned]({ node: 'target', ...window });
  const classes = exposed(run(scenario, { seed, faults: [fault] }), design).map((all) => between(all, s(3), s(14.5)));
  // The writes of an async call are not in the history. Only those can be down while their requests succeed.
  const service = impact.service.filter(({ work }) => work === undefined || !design.hasAsyncCall);
  const takesDown = design.hasAsyncCall ? service.some(({ level }) => level === 'down') : impact.takesDown;
  const isAffected = service.some(({ level }) => level === 'down' || level === 'degraded');
  if (failures(classes[0]).length === 0 && classes.every(({ length }) => length >= 10))
    return ['healthy', !isAffected, service];
  if (classes.some((all) => all.length >= 16 && failures(all).length === all.length))
    return ['harmed', takesDown, service];
  const late = classes.map((all) => between(all, s(9)));
  const isServed = late.every((all) => failures(all).length < 0.7 * all.length);
  const isDegraded = late.some((all) => failures(all).length >= Math.max(15, 0.25 * all.length));
  return [isServed ? 'served' : 'unclear', !(isServed && takesDown) && (isAffected || !isDegraded), service];
}

const PROPERTIES = {
  recovery,
  'recovery time': recoveryTime,
  'longest outage': longestOutage,
  'windowed availability': windowed('availability', ({ outcome }) => outcome === 'ok'),
  'windowed latency': windowed('latency', (one) => one.outcome === 'ok' && one.completedAt - startOf(one) <= 50_000),
  'weak points': weakPoint,
};

/** Returns the disagreements, and how often each oracle found harm or none. */
export function injectOutages(count, first = 0) {
  const problems = [];
  const cases = {};
  for (let i = first; i < first + count; i++) {
    const design = outageDesign(String(i));
    // The oracles judge this run, and not what a longer one would show.
    const scenario = { ...scenarioFrom(design.text), steadyState: undefined };
    const result = run(scenario, { seed: String(i) });
    const unchecked = { ...scenario, checks: () => [], recovery: false };
    for (const [name, property] of Object.entries(PROPERTIES)) {
      const [truth, agrees, reported] = property(result, design, unchecked);
      const key = `${name}: ${truth}${reported === 'undecided' ? ' but undecided' : ''}`;
      cases[key] = (cases[key] ?? 0) + 1;
      if (!agrees) problems.push(`seed ${i}, ${key}, reported ${JSON.stringify(reported)}\n${design.text}`);
    }
  }
  return { problems, cases };
}

export function testInjectedOutages(count) {
  test(`outages are reported if and only if they occur, in ${count} generated designs`, () => {
    const { problems, cases } = injectOutages(count);
    expect(problems).toEqual([]);
    for (const name of Object.keys(PROPERTIES))
      for (const truth of ['harmed', 'healthy']) expect(cases[`${name}: ${truth}`]).toBeGreaterThan(count / 15);
    expect(cases['recovery: healthy but undecided'] ?? 0).toBeLessThanOrEqual(Math.ceil(count / 50));
  }, 3_600_000);
}
