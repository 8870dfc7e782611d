/** One device's events are delayed, and arrive after another device's events have closed their windows. */
import { constant, holds, linkDelay, ms, s, violates, type Check, type Duration, type NodeRef } from '../sim/index.ts';
import {
  checkpointCoordinator,
  client,
  eventSource,
  openLoop,
  recordedEvents,
  resultSink,
  windowWorker,
  type ResultSinkState,
} from '../models/index.ts';
import { windowedSumsChecks, windowedSumsNemesis, WINDOWING } from './worlds/windowed-sums.ts';
import { finalCheck } from './worlds/final-check.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const ALL_COUNT = 'no late event is dropped';

const allCount = (sink: NodeRef): Check =>
  finalCheck(ALL_COUNT, 'every event that a source accepted is counted in its window', (view) => {
    const missed = view.state<ResultSinkState>(sink)?.missed;
    if (missed === undefined) return 'nothing to check';
    const [first] = missed;
    return (
      first && {
        sentence: `${first.id} arrived after the window from ${first.start / s(1)} s was discarded; ${missed.length} dropped in total`,
      }
    );
  });

const design = defineVariants({
  tags: ['event-driven systems', 'stream processing', 'watermark', 'event time', 'windowing', 'late data'],
  seed: 'late-events',
  duration: s(14),
  recovery: s(2),
  build({ world, duration }, { lateness }: { readonly lateness: Duration }) {
    const source = world.node('source', { actor: eventSource({ idleAfter: ms(500), watermarkEvery: ms(200) }) });
    const sources = [source];
    world.node('coordinator', { actor: checkpointCoordinator({ sources }) });
    const sink = world.node('sink', { actor: resultSink({ workers: 1 }) });
    const worker = world.node('worker', {
      actor: windowWorker({ sources, sink, windowing: WINDOWING, lateness, pollEvery: ms(200) }),
    });
    const actor = client({
      ...recordedEvents({ keys: 3, delay: constant(ms(20)) }),
      target: source,
      workload: openLoop({ rate: 8, until: duration - s(5) }),
    });
    world.node('near', { actor });
    return { source, sources, sink, workers: [worker], lateness, far: world.node('far', { actor }) };
  },
  faults: ({ far, source }) => [linkDelay({ from: far, to: source, at: s(2), for: s(3), extra: constant(s(1.5)) })],
  checks: (built) => [allCount(built.sink), ...windowedSumsChecks(built)],
  nemesis: { ...windowedSumsNemesis, limits: { ...windowedSumsNemesis.limits, quietAfter: s(8) } },
});

export default linkFixes([
  design({
    name: 'late-events',
    title: 'Late events dropped at the watermark',
    question: 'Is every event counted when a window is discarded as soon as the watermark passes it?',
    explanation:
      "A watermark only estimates that all earlier events have arrived. One device's events are delayed until the watermark has closed their windows, so they are dropped and the totals are too low.",
    fixedBy: ['late-events-allowed-lateness'],
    with: { lateness: 0 },
    expect: violates(ALL_COUNT),
  }),
  design({
    name: 'late-events-allowed-lateness',
    title: 'Windows with allowed lateness',
    question: 'Is every event counted when windows are kept for longer than events can be delayed?',
    explanation:
      'Windows are kept for a minute after the watermark has passed them. The first result is emitted just as early, and each late event emits a correction.',
    with: { lateness: '1m' },
    expect: holds(),
  }),
]);
