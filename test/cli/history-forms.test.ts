/** The same history in every supported format. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { register } from '../../sim/check/specification.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { autoDetectingReader } from '../../sim/history/read/history-format.ts';
import { randomHistory } from '../check/register-histories.ts';

interface Event {
  readonly at: number;
  readonly process: number;
  readonly type: string;
  readonly f: string;
  readonly value: number | null;
}

/** Registers start at 0 here, because the formats interpret null differently. */
const valueOf = (value: unknown): number => (typeof value === 'number' ? value + 1 : 0);

const eventsOf = ({ client, f, input, output, outcome, invoked, completedAt }: Operation): Event[] => {
  const common = { process: Number(client.slice(1)), f };
  const [value, answer] = f === 'read' ? [null, valueOf(output)] : [valueOf(input), valueOf(input)];
  const begin = { ...common, at: invoked, type: 'invoke', value };
  const end = { ...common, at: completedAt / 1_000, type: outcome, value: outcome === 'ok' ? answer : value };
  return outcome === 'pending' ? [begin] : [begin, end];
};

const byClient = (events: readonly Event[]): Event[] => events.toSorted((a, b) => a.process - b.process || a.at - b.at);

const edn = ({ at, process, type, f, value }: Event, key = ''): string => {
  const shown = key === '' ? (value ?? 'nil') : `[${key} ${value ?? 'nil'}]`;
  return `{:process ${process}, :type :${type}, :f :${f}, :value ${shown}, :time 17145576001234567${at + 10}}`;
};

const print = ({ process, type, f, value }: Event): string => `${process}\t:${type}\t:${f}\t${value ?? 'nil'}`;

const wholeOf = (operation: Operation): object => {
  const { client, f, input, output, outcome, invoked, completedAt } = operation;
  const instant = (event: number): string => `2024-05-01 10:00:00.00000${event + 100}+02:00`;
  return {
    client,
    f,
    outcome,
    invoked: instant(invoked),
    ...(f === 'read' ? {} : { input: valueOf(input) }),
    ...(outcome === 'ok' ? { completed: instant(completedAt / 1_000) } : {}),
    ...(outcome === 'ok' && f === 'read' ? { output: valueOf(output) } : {}),
  };
};

const FORMS: Readonly<Record<string, (events: readonly Event[], operations: readonly Operation[]) => string>> = {
  'JSON lines': (events) => events.map(({ at: _at, ...event }) => JSON.stringify(event)).join('\n'),
  'a JSON array of joined logs, with dates': (events) =>
    JSON.stringify(byClient(events).map((event) => ({ ...event, at: `2024-05-01T10:00:00.${event.at + 100}Z` }))),
  'EDN of joined logs, in nanoseconds since 1970': (events) =>
    byClient(events)
      .map((event) => edn(event))
      .join('\n'),
  'EDN with keys in the values': (events) => `[${events.map((event) => edn(event, '"k"')).join('\n')}]`,
  "Jepsen's history.txt": (events) => events.map(print).join('\n'),
  'whole operations, the last first': (_events, operations) =>
    operations
      .toReversed()
      .map((operation) => JSON.stringify(wholeOf(operation)))
      .join('\n'),
};

test.each(Object.entries(FORMS))('%s give the same verdict @slow', async (_name, written) => {
  const verdicts = { held: 0, violated: 0, undecided: 0 };
  await fc.assert(
    fc.property(fc.nat(), fc.constantFrom(0, 3), fc.constantFrom(0, 30), (seed, values, wrong) => {
      const shape = { operations: 12, clients: 3, values, reads: 50, cas: 0, indefinite: 10, failed: 0, wrong };
      const operations = randomHistory(seed, shape);
      const events = operations.flatMap(eventsOf).toSorted((a, b) => a.at - b.at);
      const reader = autoDetectingReader('x');
      for (const line of written(events, operations).split('\n')) reader.line(line);
      const numbered = operations.map((operation) => ({
        ...operation,
        input: operation.f === 'read' ? undefined : valueOf(operation.input),
        output: operation.f === 'read' && operation.outcome === 'ok' ? valueOf(operation.output) : undefined,
      }));
      const expected = register({ initial: 0 }).decide(numbered).status;
      expect(register({ initial: 0 }).decide(reader.end().operations).status).toBe(expected);
      verdicts[expected]++;
    }),
    { numRuns: 200 },
  );
  expect(Math.min(verdicts.held, verdicts.violated)).toBeGreaterThan(20);
});
