/** JSON that is rejected with a way forward. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { withJq } from '../../support/jq.ts';
import { spansOf } from '../model/recordings.ts';

function errorOf(text) {
  try {
    return spansOf(text);
  } catch (error) {
    return error.expected;
  }
}

test.each(['[{"traceId":"1","id":"2","annotations":#}]', '{"spans":[{"attributes":#}]}', '{"other":#}'])(
  'deep nesting in %s names the limit',
  (text) => expect(errorOf(text.replace('#', '['.repeat(20_000) + ']'.repeat(20_000)))).toContain('100 levels'),
);

test('an unknown format names the columns to convert it to', () => {
  expect(errorOf('{"events":[]}')).toContain('trace_id, span_id');
});

const SECONDS = 1_700_000_000;
const START = '2023-11-14T22:13:20Z';
const END = '2023-11-14T22:13:20.250Z';
const event = {
  'trace.trace_id': '7',
  'trace.span_id': '8',
  'trace.parent_id': '9',
  'service.name': 'cart',
  duration_ms: 250,
};
const times = { start_time: SECONDS, end_time: SECONDS + 0.25 };
const segment = { trace_id: '7', id: '9', name: 'cart', ...times, subsegments: [{ id: '8', name: 'db', ...times }] };
const ids = { trace_id: 7, span_id: 8, parent_id: 9, service: 'cart' };
const agentSpan = { ...ids, resource: 'GET /', start: SECONDS * 1e9, duration: 250e6 };

describe.each([
  ['Honeycomb', [{ ...event, Timestamp: START }]],
  ['Honeycomb', [{ time: START, data: event }]],
  ['X-Ray', { Traces: [{ Segments: [{ Document: JSON.stringify(segment) }] }] }],
  ['X-Ray', segment],
  ['Datadog', { data: [{ attributes: { ...ids, start_timestamp: START, end_timestamp: END } }] }],
  ['Datadog', [[agentSpan]]],
  ['Datadog', { spans: [agentSpan] }],
])('an export of %s (%#)', (vendor, document) => {
  const input = JSON.stringify(document);

  test('is named', () => expect(errorOf(input)).toContain(vendor));

  withJq('is read after the suggested conversion', () => {
    const [, flags, filter] = /jq (\S+) '(.*)'/.exec(errorOf(input));
    const { stdout } = spawnSync('jq', [flags, filter], { input, encoding: 'utf8' });
    const start = SECONDS * 1e6;
    const end = SECONDS * 1e6 + 250_000;
    expect(spansOf(stdout).at(-1)).toMatchObject({ trace: '7', id: '8', parent: '9', service: 'cart', start, end });
  });
});
