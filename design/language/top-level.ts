/** The top-level keys of a YAML design, the keys that structure its sections, and the network. */
import { field, type Field } from '../core/field.ts';
import { LIMITS, MAX_DURATION, upTo } from '../core/limits.ts';
import { term, type Aliases, type Term } from '../core/terms.ts';
import {
  anyText,
  countFromZero,
  distribution,
  duration,
  percent,
  period,
  phrase,
  RATE,
  ratePerSecond,
  yesOrNo,
} from '../core/value-types.ts';

export const QUESTION = field<string>(
  'question',
  anyText,
  'The question that the run answers. Reports show it as their heading.',
  {
    default: 'Do the checks hold?',
    synonyms: ['description'],
  },
);
export const DURATION = field('duration', period, 'The length of the run in simulated time.', {
  default: '30s',
  key: 'run',
  limit: MAX_DURATION,
});
const SEED = field('seed', anyText, 'The seed from which all random choices are derived.', {
  absent: 'the name of the file',
});

/** The top-level keys that hold one value. */
export const TOP_LEVEL_FIELDS: readonly Field[] = [QUESTION, DURATION, SEED];

export interface Section extends Term {
  readonly description: string;
}

const section = (name: string, description: string, aliases?: Aliases): Section => ({
  ...term(name, aliases),
  description,
});

export const COMPONENTS = section('components', 'A map from names to components. At least one is required.', {
  key: 'parts',
});
export const FAULTS = section('faults', 'A list of faults to inject.');
export const ACTIONS = section(
  'actions',
  'A list of things that an operator does at given times, such as scaling out.',
  { synonyms: ['operator actions', 'runbook'] },
);
export const CHECKS = section('checks', 'The guarantees and SLOs to check.', {
  key: 'promises',
  synonyms: ['slo', 'slos'],
});
export const EXPECT = section(
  'expect',
  'The checks that fail in the design as written, as in `{ violated: [latency] }`. Without it, every check must hold.',
);
export const INTENDED = section(
  'intended',
  "The violations, gaps and warnings that are intended, each with its reason, as in `{ 'lost-work db': 'Drafts may be lost' }`. A finding prints its key.",
);
export const NETWORK = section('network', 'The network latencies.');
export const SEARCH_LIMITS = section('limits', 'Limits on the faults that a search generates.');
export const USES = section(
  'uses',
  'Custom component types, as a map from names to file paths relative to the design. Loading the design runs these files.',
);
export const RECORDED = section(
  'recorded',
  'What was measured in the real system, by component or `component.endpoint`, for comparison. It does not affect a run.',
);

/** The top-level keys that hold a map or a list. */
export const SECTIONS: readonly Section[] = [
  COMPONENTS,
  FAULTS,
  ACTIONS,
  CHECKS,
  EXPECT,
  INTENDED,
  NETWORK,
  SEARCH_LIMITS,
  USES,
  RECORDED,
];

/** The key under `expect`. */
export const VIOLATED = term('violated', { key: 'broken', synonyms: ['violates'] });
/** The key that gives the type of a component. */
export const TYPE = term('type', { key: 'is', synonyms: ['kind'] });
/** The key that holds the options of a custom component. */
export const WITH = term('with');

export const LATENCY = field('latency', distribution, 'The one-way latency within a zone.', { absent: 'about 250us' });
export const BETWEEN_ZONES = field('between zones', distribution, 'The one-way latency between zones of one region.', {
  absent: 'about 800us',
});
export const BETWEEN_REGIONS = field('between regions', distribution, 'The one-way latency between regions.', {
  absent: 'about 40ms',
});
export const RESET_ON_CRASH = field(
  'reset on crash',
  yesOrNo,
  'Whether the callers of a crashed machine get a connection reset at once, as behind a proxy that watches it. Otherwise they wait until their timeout, or until it has booted again.',
  { default: 'no' },
);

export const NETWORK_FIELDS: readonly Field[] = [LATENCY, BETWEEN_ZONES, BETWEEN_REGIONS, RESET_ON_CRASH];

const measuredRate = phrase('a rate such as 47/s', RATE, ([amount, unit]) => ratePerSecond(amount, unit));
const UNMEASURED = { absent: 'not measured', keywords: {} };

/** The fields of an entry under `recorded`. */
export const RECORDED_FIELDS: readonly Field[] = [
  field('rate', measuredRate, 'The mean request rate.', UNMEASURED),
  field('requests', countFromZero, 'The number of requests.', { ...UNMEASURED, limit: upTo(LIMITS.freeCount) }),
  ...[50, 95, 99].map((n) => field(`p${n}`, duration, `The ${n}th percentile of the latency.`, UNMEASURED)),
  field('error rate', percent, 'The percentage of requests that failed.', UNMEASURED),
];
