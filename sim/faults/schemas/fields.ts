/**
 * The schemas of the fields that faults share. Each message describes the expected value, and fault.ts adds the path
 * and the actual value.
 */
import * as v from 'valibot';
import { ConfigError } from '../../base/errors.ts';
import { ms, parseDuration, type Micros } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import { toDistribution } from '../../random/parse-distribution.ts';

type Keys = readonly (string | number)[];
type Path = [v.IssuePathItem, ...v.IssuePathItem[]];

function pathTo(value: unknown, keys: Keys): Path {
  let at = value;
  const items = keys.map((key): v.IssuePathItem => {
    const input = at;
    at = typeof at === 'object' && at !== null ? (at as Record<string | number, unknown>)[key] : undefined;
    return { type: 'unknown', origin: 'value', input, key, value: at };
  });
  return items as Path;
}

/**
 * Creates a schema from a parser that throws ConfigError. A subfield in the error, such as `.mean`, is appended to the
 * path.
 */
const readBy = <T>(read: (value: unknown) => T) =>
  v.pipe(
    v.unknown(),
    v.rawTransform<unknown, T>(({ dataset, addIssue, NEVER }) => {
      try {
        return read(dataset.value);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const keys = error.field.split(/[.[\]]+/).filter((key) => key !== '');
        if (keys.length === 0) addIssue({ message: error.expected });
        else addIssue({ message: error.expected, path: pathTo(dataset.value, keys) });
        return NEVER;
      }
    }),
  );

/**
 * Creates a rule that relates several fields of a fault. `evaluate` returns the offending field and its expected value.
 */
export const rule = <T extends object>(evaluate: (fault: T) => { at: Keys; expected: string } | undefined) =>
  v.rawCheck<T>(({ dataset, addIssue }) => {
    const broken = dataset.typed ? evaluate(dataset.value) : undefined;
    if (broken !== undefined) addIssue({ message: broken.expected, path: pathTo(dataset.value, broken.at) });
  });

const atLeast = (least: Micros, text: string) =>
  readBy<Micros>((value) => {
    const read = parseDuration(value, '');
    if (read < least) throw new ConfigError('', value, text);
    return read + 0;
  });

/** A time or a duration of 0 or more. */
export const duration = atLeast(0, '');
/** A duration above 0. */
export const lasting = atLeast(1, 'a duration above 0, such as "250ms"');
/** A repeating interval of at least 1 ms, so that a fault cannot flood the event queue. */
export const period = atLeast(ms(1), 'a duration of at least 1ms');

/** A non-zero signed duration, in µs or as a string such as "-250ms". */
export const shift = readBy<number>((value) => {
  const expected = 'a non-zero signed duration, such as 250000 (microseconds), "250ms" or "-1.5s"';
  const back = typeof value === 'number' ? value < 0 : typeof value === 'string' && value.trim().startsWith('-');
  try {
    const size = back ? (typeof value === 'number' ? -value : (value as string).trim().slice(1)) : value;
    const read = parseDuration(size, '');
    if (read > 0) return back ? -read : read;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
  }
  throw new ConfigError('', value, expected);
});

/** A distribution of durations, or a single duration as a constant. */
export const distribution = readBy<DistributionSpec>((value) => toDistribution(value, ''));

const numberFrom = (min: number, max: number, expected: string) =>
  v.pipe(
    v.number(expected),
    v.check((x) => x >= min && x <= max, expected),
    v.transform((x) => x + 0), // −0 is written as 0 and must be read as the same
  );

/** A probability from 0 to 1, inclusive. */
export const probability = numberFrom(0, 1, 'a number from 0 to 1');
/** A multiplier from 0.001 to 1,000,000. */
export const factor = numberFrom(0.001, 1_000_000, 'a factor from 0.001 to 1000000');
/** A clock drift in parts per million: positive if fast, negative if slow. −1,000,000 stops the clock. */
export const ppm = numberFrom(-1_000_000, 1_000_000, 'parts per million from -1000000 to 1000000');
/** A bandwidth from 1 to 10^12 bytes per second. */
export const bytesPerSecond = numberFrom(1, 1e12, 'bytes per second from 1 to 1e12');

/** Creates the schema for the name of a node, a zone, a region or a key. */
export const nameOf = (what: string) =>
  v.pipe(v.string(`the name of a ${what}`), v.minLength(1, `the name of a ${what}`));

export const node = nameOf('node');

const once = (names: string[]): boolean => new Set(names).size === names.length;

/** A non-empty list of distinct node names. */
export const nodeList = v.pipe(
  v.array(node, 'a list of node names'),
  v.minLength(1, 'at least one node name'),
  v.check(once, 'each node once'),
);

/** A node's name, a list of names, or '*' for all nodes. */
export const nodesOrAll = v.lazy((input) =>
  typeof input === 'string'
    ? v.pipe(
        node,
        v.transform((name) => (name === '*' ? ('*' as const) : [name])),
      )
    : nodeList,
);

/** One end of a set of links. The default, '*', matches any node. */
export const linkEnd = v.optional(nodesOrAll, '*');

/**
 * Disjoint groups of nodes. One group may be `["*"]`, which stands for all nodes that the others do not name. A node
 * that is in no group can reach all others.
 */
export const groups = v.pipe(
  v.array(nodeList, 'a list of groups of node names'),
  v.minLength(2, 'at least two groups of nodes'),
  rule<string[][]>((given) => {
    const seen = new Set<string>();
    for (const [i, group] of given.entries()) {
      for (const [j, name] of group.entries()) {
        if (seen.has(name)) return { at: [i, j], expected: 'each node in one group only' };
        if (name === '*' && group.length > 1) return { at: [i, j], expected: 'the rest, "*", in a group of its own' };
        seen.add(name);
      }
    }
    return undefined;
  }),
);

const ID = 'an id of 1 to 64 letters, digits, "_", "-", "." or ":"';

/** The fields of every fault. An empty id means that `schedule` assigns one. */
export const named = {
  id: v.optional(v.pipe(v.string(ID), v.regex(/^[\w.:-]{0,64}$/, ID)), ''),
  at: duration,
} as const;

/**
 * The fields of a fault that lasts for the duration `for`, or otherwise until the end of the run.
 *
 * `stays` marks a permanent fault under which liveness is still required, because it spares a quorum. That quorum is
 * healthy once all unmarked faults have healed, and liveness is checked from then on.
 */
export const timed = {
  ...named,
  for: v.optional(lasting),
  stays: v.optional(v.literal(true, 'true, or nothing')),
} as const;
