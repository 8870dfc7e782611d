import { expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { weakPointsOutline } from '../../reports/experiment/outline.ts';
import { always, baselineRun, defineActor, faultImpact, holds, violates } from '../../sim/index.ts';

const base = scenarioOf(
  parseDesign(
    `question: x
duration: 10s
components: { users: { type: clients, rate: 20/s, calls: api }, api: { type: server } }
checks: { recovery: within 1s }`,
    'design',
  ).design,
);

const unsure = {
  name: 'unsure',
  kind: 'always',
  promise: 'cannot tell',
  begin: () => ({ finish: () => ({ check: 'unsure', kind: 'always', status: 'undecided', message: 'unknown' }) }),
};

/** Scans only a node that no request needs. */
function scan(changes, notices = []) {
  const actor = defineActor({ role: 'server', init: () => ({}) });
  const build = (context) => {
    context.world.node('spare', { actor });
    return base.build(context);
  };
  const scenario = { ...base, build, ...changes };
  const baseline = baselineRun(scenario);
  const damage = faultImpact(scenario, { kind: 'kill', nodes: ['spare'] }, baseline);
  return weakPointsOutline(baseline, [damage], { notices, policy: { strict: true, accepted: [] } });
}

test.each([
  ['passed', 'needs a fault', {}],
  ['undecided', 'is never decided', { checks: () => [unsure] }],
  ['failed', 'is violated anyway', { checks: () => [always('a', () => false)], expect: holds }],
  ['passed', 'is violated as expected', { checks: () => [always('a', () => false)], expect: () => violates('a') }],
])('a scan has the status %s if a check %s', (status, _, changes) => {
  expect(scan(changes).status).toBe(status);
});

test('a warning fails a strict scan', () => {
  expect(scan({}, [{ code: 'custom', subject: '', message: 'mind the gap' }])).toMatchObject({
    status: 'failed',
    warnings: [{ code: 'custom' }],
  });
});
