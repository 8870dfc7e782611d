/** Schemas for search data from files and other machines: findings, coverage and divergences. */
import * as v from 'valibot';
import { TIMING_KINDS } from '../../sim/base/timing-kinds.ts';
import { recordOf } from '../../sim/base/record-schema.ts';
import { experimentSchema } from '../../sim/run/sequences-schema.ts';
import { CALL_FAILURES, CALL_STATUSES } from '../../sim/search/coverage/call-coverage.ts';
import { FAULT_FAMILIES } from '../../sim/faults/core/family.ts';
import { IMPACTS } from '../../sim/search/results/groups.ts';
import { RUN_PURPOSES } from '../../sim/search/trials/run-counter.ts';
import { UNTESTED_REASONS } from '../../sim/search/results/tolerance.ts';
import { ACTOR_WARNING_CODES } from '../../sim/world/guards/actor-warning.ts';

const WHOLE = 'an integer of at least 0';
export const count = v.pipe(v.number(WHOLE), v.safeInteger(WHOLE), v.minValue(0, WHOLE));
const share = v.pipe(
  v.number('a number from 0 to 1'),
  v.minValue(0, 'a number from 0 to 1'),
  v.maxValue(1, 'a number from 0 to 1'),
);
const counts = recordOf(count);
export const runCounts = v.record(v.picklist(RUN_PURPOSES), v.object({ runs: count, events: count }));
export const runsByPurpose = v.optional(runCounts);
export const schedule = v.array(recordOf(v.unknown()));

/** Files of 0.5.0 lack these fields. */
const coded = { code: v.exactOptional(v.string()), subject: v.exactOptional(v.string()) };
export const violation = v.objectWithRest({ code: v.string() }, v.union([v.string(), v.number()]));

const callResult = v.object({ ...coded, status: v.picklist(CALL_STATUSES), note: v.optional(v.string()) });
const call = v.object({
  caller: v.string(),
  callee: v.string(),
  name: v.string(),
  failures: v.record(v.picklist(CALL_FAILURES), callResult),
});

const sessions = v.object({
  load: v.string(),
  document: v.optional(v.string()),
  sessions: count,
  loggedIn: count,
  mostReached: count,
  hasObservedRoutes: v.optional(v.literal(true)),
  routes: v.array(
    v.object({
      route: v.string(),
      isWrite: v.optional(v.literal(true)),
      sent: count,
      succeeded: count,
      status: v.optional(count),
      reason: v.optional(v.string()),
    }),
  ),
  advice: v.array(v.string()),
});

const routeWarning = v.object({
  code: v.string(),
  subject: v.string(),
  message: v.string(),
  violates: v.optional(v.object({ check: v.string(), ways: v.array(v.string()) })),
  isExplored: v.optional(v.literal(true)),
  index: count,
  seed: v.string(),
});

const actorWarning = v.object({
  code: v.picklist(ACTOR_WARNING_CODES),
  subject: v.string(),
  source: v.exactOptional(v.string()),
  message: v.string(),
});

const region = v.object({
  name: v.string(),
  from: count,
  to: count,
  lines: count,
  span: v.tuple([count, count, count, count]),
});

export const coverage = v.object({
  schedules: count,
  virtualTime: count,
  cells: recordOf(recordOf(recordOf(v.object({ planned: count, felt: count })))),
  phases: recordOf(counts),
  sometimes: recordOf(v.object({ runs: count, held: count })),
  unjudged: v.optional(counts, {}),
  checks: v.optional(recordOf(counts)),
  verdicts: v.optional(recordOf(v.object({ held: count, violated: count }))),
  targets: v.optional(recordOf(recordOf(v.object({ runs: count, held: count, failed: count })))),
  reasons: v.optional(
    v.array(v.object({ ...coded, text: v.string(), runs: count, isGap: v.optional(v.literal(true)) })),
  ),
  calls: v.optional(v.array(call)),
  sessions: v.optional(v.array(sessions)),
  faultTimes: v.optional(v.object({ from: count, until: count, duration: count, extension: count, storms: count })),
  actorWarnings: v.optional(v.array(actorWarning)),
  vacuity: v.optional(
    v.object({
      constantChecks: v.array(v.object({ check: v.string(), inputs: v.string() })),
      hasSuccessfulCall: v.boolean(),
      callError: v.exactOptional(v.string()),
    }),
  ),
  allowed: v.optional(counts),
  handlers: v.optional(recordOf(counts)),
  unsetOptions: v.optional(counts),
  files: v.optional(
    v.array(v.object({ file: v.string(), digest: v.string(), lines: count, neverRan: v.array(region) })),
  ),
  unrepeatable: v.optional(count),
  intended: v.optional(recordOf(count)),
  ownSometimes: v.optional(recordOf(v.object({ runs: count, held: count }))),
  workWarnings: v.optional(
    v.array(
      v.object({
        code: v.string(),
        subject: v.string(),
        cause: v.exactOptional(v.string()),
        message: v.string(),
        count,
        index: count,
        seed: v.string(),
        schedule,
      }),
    ),
  ),
  routeWarnings: v.optional(v.array(routeWarning)),
  faults: recordOf(v.object({ planned: count, ineffective: count })),
  mixes: recordOf(v.object({ runs: count, begun: count, ok: count })),
});

const severity = v.object({ faults: count, durationUs: count, nodes: count });
const texts = v.array(v.string());

const oracle = v.picklist(['race', 'fault', 'cache']);
export const experimentOrigin = v.object({
  oracle,
  cause: v.string(),
  route: v.string(),
  batch: count,
  suspect: count,
  diagnosis: v.optional(v.string()),
  otherRoutes: v.optional(texts),
  newData: v.optional(texts),
});

const identityFields = {
  check: v.string(),
  violation: v.optional(v.string()),
  data: v.optional(texts),
  faults: v.optional(texts),
};
export const identity = v.object(identityFields);
export const identities = v.optional(v.array(identity));

export const knownSummary = v.object({
  file: v.optional(v.string()),
  schedules: count,
  entries: v.array(
    v.object({
      scenario: v.string(),
      ...identityFields,
      reason: v.string(),
      count,
      inExperiment: v.optional(v.literal(true)),
      matched: identities,
      warning: v.optional(v.string()),
      mismatch: v.optional(v.string()),
    }),
  ),
  ignored: v.optional(v.object({ count, similar: v.optional(v.string()) })),
});

export const stage = v.optional(v.picklist(['trigger', 'example']));

const places = {
  patterns: v.optional(texts),
  targets: v.optional(v.array(v.object({ component: v.string(), family: v.picklist(FAULT_FAMILIES) }))),
};

export const finding = v.looseObject({
  property: v.string(),
  violation: v.optional(violation),
  signature: v.string(),
  impact: v.optional(v.picklist(IMPACTS)),
  alsoViolates: v.optional(
    v.array(v.object({ property: v.string(), way: v.optional(v.string()), message: v.string() })),
  ),
  message: v.string(),
  at: v.optional(count),
  experiment: v.optional(experimentOrigin),
  count,
  index: count,
  seed: v.string(),
  drawn: schedule,
  schedule,
  neverHeals: v.optional(v.literal(true)),
  timing: v.optional(v.array(v.object({ kind: v.picklist(TIMING_KINDS), failsAt: count, passesAt: count }))),
  faultsUnknown: v.optional(v.literal(true)),
  ...places,
  causes: v.array(v.string()),
  minimising: v.looseObject({ runs: count, ended: v.picklist(['done', 'budget', 'stopped']) }),
  necessity: v.array(
    v.object({
      id: v.string(),
      text: v.string(),
      fault: recordOf(v.unknown()),
      without: v.picklist(['passes', 'still fails', 'other failure', 'undecided', 'not tested']),
      hasSameCheck: v.optional(v.literal(true)),
      isKnown: v.optional(v.boolean()),
      timing: v.optional(v.string()),
    }),
  ),
  regression: v.optional(
    v.object({
      faults: schedule,
      seed: v.optional(v.string()),
      params: v.optional(recordOf(v.unknown())),
      differsBecause: v.optional(v.string()),
    }),
  ),
  noRegression: v.optional(v.string()),
  broken: v.optional(
    v.object({ seed: v.pipe(v.string(), v.minLength(1, 'a non-empty string')), params: recordOf(v.unknown()) }),
  ),
  inevitability: v.optional(
    v.looseObject({
      points: v.array(
        v.looseObject({ at: count, runs: count, violated: count, estimate: share, low: share, high: share }),
      ),
      pointOfNoReturn: v.optional(count),
      runs: count,
      complete: v.boolean(),
    }),
  ),
  repro: v.optional(v.unknown()),
  identities,
  measuresRecovery: v.optional(v.literal(true)),
  recovery: v.optional(
    v.variant('status', [
      v.object({ status: v.literal('recovered'), timeUs: count }),
      v.object({ status: v.literal('not recovered'), observedUs: count, idle: v.optional(v.literal(true)) }),
      v.object({ status: v.literal('undecided'), reason: v.string() }),
    ]),
  ),
  severity: v.optional(severity),
  singlePointOfFailure: v.optional(v.string()),
  triggers: v.optional(
    v.array(v.object({ property: v.string(), causes: texts, seed: v.string(), schedule, texts, severity, ...places })),
  ),
});

export const timingBounds = v.record(v.picklist(TIMING_KINDS), count);

export const tolerances = v.object({
  kinds: v.array(
    v.object({
      kind: v.picklist(TIMING_KINDS),
      failed: v.optional(
        v.object({ amount: count, check: v.string(), index: count, isWithinAssumptions: v.boolean() }),
      ),
      noFailure: v.optional(v.object({ amount: count, schedules: count, reached: count })),
      suggested: v.optional(count),
      notTested: v.optional(v.picklist(UNTESTED_REASONS)),
    }),
  ),
  failsWithoutBadTiming: v.boolean(),
  ignoredChecks: texts,
});

const untested = v.array(
  v.object({
    ...coded,
    subject: v.string(),
    reason: v.string(),
    isData: v.optional(v.literal(true)),
    oracle: v.optional(oracle),
  }),
);
const difference = { ...coded, route: v.string(), message: v.string(), data: v.optional(texts), ignore: texts };

export const experimentOutcome = v.object({
  report: v.optional(
    v.object({
      batches: v.array(v.object({ oracle, routes: texts, task: experimentSchema })),
      executions: count,
      interleavings: v.optional(count),
      writes: v.optional(texts),
      incidental: v.optional(texts),
      tested: texts,
      untested,
      suspects: v.array(
        v.object({
          oracle,
          cause: v.string(),
          formerCause: v.optional(v.string()),
          site: v.optional(v.string()),
          violation: v.optional(violation),
          ...difference,
          isHarmless: v.optional(v.literal(true)),
          isAccepted: v.optional(v.literal(true)),
          proof: experimentSchema,
        }),
      ),
    }),
  ),
  finding: v.optional(finding),
  source: v.optional(v.string()),
  harmless: v.optional(v.object({ ...coded, message: v.string(), data: v.optional(texts), ignore: texts })),
  failure: v.optional(v.string()),
  isLost: v.optional(v.literal(true)),
});

export const experimentSummary = v.object({
  executions: count,
  writes: v.optional(texts),
  businessWrites: v.optional(v.object({ tested: count, total: count })),
  isUndecided: v.optional(v.literal(true)),
  tested: texts,
  checks: v.optional(recordOf(v.object({ routes: count, differences: count }))),
  untested,
  harmless: v.array(v.object(difference)),
  warnings: v.array(finding),
});

export const evidence = v.optional(v.array(v.tuple([v.string(), v.string()])));

export const divergence = v.looseObject({ kind: v.picklist(['event', 'outcome']) });

export const uses = v.optional(recordOf(v.string()));

export const code = v.strictObject({
  scenario: v.string(),
  engine: v.string(),
  packages: v.string(),
  v8: v.string(),
  sources: uses,
  baseline: uses,
});
