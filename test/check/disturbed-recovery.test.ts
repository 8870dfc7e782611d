/** Tests the recovery from planned disturbances, together with faults and on the calls to a component. */
import { expect, test } from '@jest/globals';
import { forCalls, goodputRecovers, s } from '../../sim/index.ts';
import { failing, FAULT, load, verdictOf, viewOf } from './scripted-requests.ts';

test.each([
  [[[5, 8]], 'held'],
  [[[5, 15]], 'violated'],
  [[[20, 32]], 'violated'],
])('if a disturbance outlasts the run, the recovery from the fault covers it: %j is %s', (outages, status) => {
  const check = goodputRecovers({ within: '2s', disturbances: [{ at: '20s', until: '32s' }] });
  expect(verdictOf(check, load(32, 20, failing(...outages)), FAULT).status).toBe(status);
});

test.each([
  [6, 'violated'],
  [12, 'held'],
])('calls that fail until 12 s, with a release that ends at %d s, are %s', (end, status) => {
  const node = { id: 'api', phase: 'done', status: 'up' };
  const check = forCalls({ nodes: [node] }, goodputRecovers({ within: '2s', disturbances: [{ at: '5s', node }] }));
  let notify;
  const run = check.begin(viewOf([], { now: s(end), observe: (_, observer) => (notify = observer) }));
  run.handled?.(node);
  for (const { invokedAt, completedAt, outcome } of load(32, 20, failing([5, 12]))) {
    const call = { message: 'read' };
    notify('sent', call, invokedAt);
    notify(outcome === 'ok' ? 'succeeded' : 'failed', call, completedAt);
  }
  expect(run.finish().status).toBe(status);
});

test.each([
  ['done', 'up', 'violated'],
  ['rolled back', 'crashed', 'violated'],
  ['rolled back', 'up', 'held'],
])('only a new phase of a running release moves the deadline: %s and %s is %s', (phase, status, expected) => {
  const node = { id: 'api', phase: 'done', status: 'up' };
  const view = viewOf(load(32, 20, failing([5, 12])), { now: s(6) });
  const run = goodputRecovers({ within: '2s', disturbances: [{ at: '5s', node }] }).begin(view);
  run.handled(node);
  view.now = s(12);
  run.handled({ ...node, phase, status });
  expect(run.finish().status).toBe(expected);
});
