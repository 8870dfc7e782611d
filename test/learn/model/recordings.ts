/** Builds recordings by hand, and runs the designs that are learned from them. */
import { expect } from '@jest/globals';
import { parse } from 'yaml';
import { simulator } from '../../../cli/learn/simulator.ts';
import { parseDesign } from '../../../design/index.ts';
import { learnDesign } from '../../../learn/index.ts';
import { SpanReader } from '../../../learn/read/index.ts';

const EPOCH = 1_700_000_000_000_123;

/** A span and its children. Times are in milliseconds from the start of the trace. */
export const span = (service, kind, operation, from, to, fields = {}, children = []) => ({
  fields: { service, kind, operation, name: operation, ...fields },
  from,
  to,
  children,
});

export const server = (service, operation, from, to, children = [], fields = {}) =>
  span(service, 'server', operation, from, to, fields, children);

/** A client span with the callee's span inside it, half a millisecond from each end. */
export const call = (caller, callee, operation, from, to, children = [], fields = {}) =>
  span(caller, 'client', operation, from, to, { peer: callee, ...fields }, [
    server(callee, operation, from + 0.5, to - 0.5, children, fields),
  ]);

export const query = (caller, system, operation, from, to) => span(caller, 'client', operation, from, to, { system });

/** Returns the spans of `count` traces. `rootOf` gets the number of each, and `at` gives its start in milliseconds. */
export function traces(count, rootOf, at = (n) => 200 * n) {
  const spans = [];
  for (let n = 0; n < count; n++) {
    const pending = [[rootOf(n), undefined]];
    for (const [{ fields, from, to, children }, parent] of pending) {
      const id = `s${spans.length}`;
      const [start, end] = [from, to].map((time) => EPOCH + Math.round(1_000 * (at(n) + time)));
      const defaults = { follows: false, instance: '', isError: false, hasResponse: true };
      spans.push({ trace: `t${n}`, id, parent, start, end, ...defaults, ...fields });
      pending.push(...children.map((child) => [child, id]));
    }
  }
  return spans;
}

/** Learns a design, which must be valid. `simulate` returns the measured rows of a run of about `requests` requests. */
export function learn(spans, options = {}) {
  const { text, warnings } = learnDesign(spans, { source: 'test', ...options });
  const { design, problems } = parseDesign(text, 'learned');
  expect(problems).toEqual([]);
  const yaml = parse(text);
  const simulate = (requests = 1_000) => {
    const clients = design.components.filter(({ is }) => is === 'clients');
    const rate = clients.reduce((sum, { name }) => sum + Number.parseFloat([yaml.components[name].rate].flat()[0]), 0);
    const run = Math.min(design.run, Math.ceil(5 + requests / rate) * 1_000_000);
    const { rows } = simulator()({ ...design, run }, 'test');
    return Object.fromEntries(
      rows.filter(({ kind }) => kind !== 'queue').map((row) => [row.name, { requests: row.requests, ...row.metrics }]),
    );
  };
  return { text, warnings, yaml, components: yaml.components, simulate };
}

/** Returns a list of calls as objects with a `to`. */
export const callsOf = ({ calls = [] }) =>
  calls.flatMap((item) => Object.entries(item).map(([to, options]) => ({ to, ...options })));

export function expectNear(actual, expected, tolerance = 0.05) {
  expect(actual).toBeGreaterThanOrEqual(expected * (1 - tolerance));
  expect(actual).toBeLessThanOrEqual(expected * (1 + tolerance));
}

export function spansOf(text) {
  const reader = new SpanReader('test');
  reader.add(text);
  return reader.end().spans;
}
