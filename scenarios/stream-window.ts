/**
 * A stream processor sums events in one-second windows, and a worker crashes between emitting a result and taking a
 * checkpoint.
 */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  WINDOW_TOTALS,
  windowedSums,
  windowedSumsChecks,
  windowedSumsNemesis,
  workerCrashes,
  type WindowedSumsOptions,
} from './worlds/windowed-sums.ts';
import { defineVariants } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['event-driven systems', 'stream processing', 'Flink', 'checkpoint', 'exactly-once', 'watermark', 'windowing'],
  seed: 'wrong-window',
  params: { rate: count(60, { min: 1, max: 500, doc: 'events per second from each device' }) },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<WindowedSumsOptions, 'emit' | 'positions' | 'goesOn'>) =>
    windowedSums({ world, duration, ...params, ...own }),
  faults: workerCrashes,
  checks: windowedSumsChecks,
  nemesis: windowedSumsNemesis,
});

export default [
  // The worker restores its checkpoint, replays the events and emits the same results again.
  design({
    name: 'stream-window-early-emit',
    title: 'Results emitted before the checkpoint',
    question: 'Is each event counted once when a worker emits results before it takes a checkpoint?',
    with: { emit: 'at-once' },
    expect: violates(WINDOW_TOTALS),
  }),
  // The opposite error: the worker resumes after events that are not in its restored state.
  design({
    name: 'stream-window-separate-offsets',
    title: 'Offsets saved without the state',
    question: 'Is every event counted when a worker saves its stream offsets separately from its partial sums?',
    with: { positions: 'apart' },
    expect: violates(WINDOW_TOTALS),
  }),
  // There is no error, but also no output, because the watermark follows the slowest source.
  design({
    name: 'stream-window-idle-source',
    title: 'Idle source stalls the watermark',
    question: 'Is every window emitted when one of two sources has no more events?',
    with: { goesOn: false },
    expect: violates(WINDOW_TOTALS),
  }),
  design({
    name: 'stream-window-checkpoints',
    title: 'Exactly-once windows with checkpoints',
    question: 'Is each event counted exactly once when results, state and offsets are committed in one checkpoint?',
    expect: holds(),
  }),
];
