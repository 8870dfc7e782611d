/** The `window aggregator` component. */
import { resultSink } from '../../models/streaming/result-sink.ts';
import { windowWorker } from '../../models/streaming/window-worker.ts';
import { sessionWindows, slidingWindows, tumblingWindows, type Windowing } from '../../models/streaming/windowing.ts';
import { windowsAddUp } from '../../models/streaming/windows-add-up.ts';
import { withPrecondition } from '../checks/composed-checks.ts';
import { field, givenValue, isSet, valueOf } from '../core/field.ts';
import { LIMITS } from '../core/limits.ts';
import { FOREVER, none, unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { duration, every, oneOf, period, yesOrNo } from '../core/value-types.ts';
import { instancesField, sourceField } from '../framework/standard-fields.ts';
import { accountCheck, type ComponentCheck } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, refOf, refsOf, type Topology } from '../framework/site.ts';
import { pathTo, problemIf } from '../framework/validation.ts';

const SOURCE = sourceField('The stream whose events are counted.', 'stream');
const SIZE = field('size', period, 'The length of a window. For session windows, the gap that ends a session.', {
  isRequired: true,
});
const SLIDE = field(
  'slide',
  every,
  'The time between the starts of two sliding windows. Without it, windows are tumbling.',
  {
    absent: 'none',
    key: 'slides',
  },
);
const SESSIONS = field(
  'sessions',
  yesOrNo,
  'Whether to use session windows, which stay open while events keep arriving.',
  { default: 'no' },
);
const ALLOWED_LATENESS = field(
  'allowed lateness',
  duration,
  'The time after the end of a window during which it accepts late events.',
  {
    default: '0',
    key: 'lateness',
    keywords: { ...none(0), ...unlimited(FOREVER) },
  },
);
const EMIT = field(
  'emit',
  oneOf(term('on checkpoint', { key: 'with checkpoint' }), term('immediately', { key: 'at once' })),
  'When results are emitted. `immediately` has a lower latency, but emits results again after a crash.',
  { default: 'on checkpoint', key: 'answers' },
);
const PARALLELISM = instancesField('The number of instances. Each handles its own share of the keys.', { max: 1_000 });

function windowingOf(component: Component, topology: Topology): Windowing {
  const use = topology.use({ sessionWindows, slidingWindows, tumblingWindows });
  const size = valueOf(component, SIZE);
  const slide = valueOf(component, SLIDE);
  if (valueOf(component, SESSIONS)) return use.sessionWindows(size);
  return slide === undefined ? use.tumblingWindows(size) : use.slidingWindows(size, slide);
}

/** Checks that each request is in the stream exactly once, and then that the results count each event of the stream exactly once. */
const windows: ComponentCheck = {
  build(subject) {
    const { name, component } = subject;
    const use = subject.use({ windowsAddUp, withPrecondition });
    const stream = valueOf(component, SOURCE);
    return use.withPrecondition(
      accountCheck(subject, stream),
      use.windowsAddUp({
        name,
        sources: refsOf(subject, stream),
        sink: refOf(subject, `${component.name}.results`),
        workers: refsOf(subject, component.name),
        windowing: windowingOf(component, subject),
        lateness: valueOf(component, ALLOWED_LATENESS),
        late: 'missing',
      }),
    );
  },
};

export const WINDOW_AGGREGATOR: ComponentType = {
  ...term('window aggregator', { key: 'windows' }),
  description: 'Counts the events of a stream by key, in tumbling, sliding or session windows.',
  fields: [SOURCE, SIZE, SLIDE, SESSIONS, ALLOWED_LATENESS, EMIT, PARALLELISM],
  notCallable: 'call the stream that it consumes',
  consumes: SOURCE,
  lag(component, topology) {
    const names = refsOf(topology, component.name).map(({ id }) => id);
    const from = [refOf(topology, valueOf(component, SOURCE))];
    return { from, ...(names.length > 1 && { partitions: { names, hash: 'fnv1a' } }) };
  },
  window: (component) => valueOf(component, SIZE),
  checks: { windows },
  usage(component) {
    const size = givenValue(component, SIZE);
    const slide = valueOf(component, SLIDE);
    if (size === undefined || slide === undefined) return [];
    const quantity = `overlapping windows in "${component.name}" (size ÷ slide)`;
    return [{ quantity, limit: LIMITS.overlap, path: pathTo(component, SLIDE), amount: size / slide }];
  },
  validate(component, design) {
    const sizes = design.valuesOf(component, SIZE);
    const path = pathTo(component, SLIDE);
    const hasSessions = design.valuesOf(component, SESSIONS).includes(true);
    const hasGaps = design.valuesOf(component, SLIDE).some((slide) => sizes.some((size) => slide > size));
    return [
      ...problemIf(
        isSet(component, SLIDE) && hasSessions,
        path,
        'session windows cannot slide; remove `slide` or `sessions`',
      ),
      ...problemIf(hasGaps, path, 'events would fall between windows; use a slide of at most `size`'),
    ];
  },
  build: (component, site, index) =>
    asNode({
      actor: site.use({ windowWorker }).windowWorker({
        sources: refsOf(site, valueOf(component, SOURCE)),
        sink: refOf(site, `${component.name}.results`),
        windowing: windowingOf(component, site),
        lateness: valueOf(component, ALLOWED_LATENESS),
        emit: valueOf(component, EMIT) === 'at once' ? 'at-once' : 'with-checkpoint',
        part: index + 1,
        parts: valueOf(component, PARALLELISM),
      }),
    }),
  companions: {
    results: {
      build: (owner, site) =>
        asNode({ actor: site.use({ resultSink }).resultSink({ workers: valueOf(owner, PARALLELISM) }) }),
    },
  },
};
