/** The events of one device are held up, and arrive when those of another have closed their windows. */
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
import { addedUpChecks, addedUpNemesis, WINDOWING } from './worlds/added-up.ts';
import { atEnd } from './worlds/at-end.ts';
import { sharing } from './worlds/sharing.ts';

const ALL_COUNT = 'no event is left out for being late';

const allCount = (sink: NodeRef): Check =>
  atEnd(ALL_COUNT, 'each event that a source has taken is in its window', (view) => {
    const missed = view.state<ResultSinkState>(sink)?.missed;
    if (missed === undefined) return 'nothing to judge';
    const [first] = missed;
    return (
      first && {
        sentence: `${first.id} came when the window from ${first.start / s(1)} s was gone; left out in all: ${missed.length}`,
      }
    );
  });

const design = sharing({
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
  checks: (built) => [allCount(built.sink), ...addedUpChecks(built)],
  nemesis: { ...addedUpNemesis, limits: { ...addedUpNemesis.limits, quietAfter: s(8) } },
});

export default [
  // A watermark is a guess. Each window is right by what came in time, and too small.
  design({
    name: 'late-events',
    question: 'Does each event count when a window is forgotten as soon as the watermark has passed it?',
    with: { lateness: 0 },
    expect: violates(ALL_COUNT),
  }),
  // The first answer comes as soon as before, and each late event corrects it.
  design({
    name: 'late-events-allowed',
    question: 'Does each event count when windows are kept for longer than events can be held up?',
    with: { lateness: '1m' },
    expect: holds(),
  }),
];
