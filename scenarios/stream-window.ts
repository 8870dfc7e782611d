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
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'event-driven systems',
    'stream processing',
    'Flink',
    'checkpoint',
    'exactly-once',
    'watermark',
    'windowing',
    'tumbling window',
  ],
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

export default linkFixes([
  design({
    name: 'stream-window-early-emit',
    title: 'Results emitted before the checkpoint',
    question: 'Is each event counted once when a worker emits results before it takes a checkpoint?',
    explanation:
      'A worker emits the result of a window, and crashes before its next checkpoint. It restores the previous checkpoint, replays the events and emits the result again, so they are counted twice.',
    fixedBy: ['stream-window-checkpoints'],
    with: { emit: 'at-once' },
    expect: violates(WINDOW_TOTALS),
  }),
  design({
    name: 'stream-window-separate-offsets',
    title: 'Offsets saved without the state',
    question: 'Is every event counted when a worker saves its stream offsets separately from its partial sums?',
    explanation:
      'A worker saves its stream offsets separately from its partial sums. After a crash it resumes after events that are not in its restored sums, so they are never counted.',
    fixedBy: ['stream-window-checkpoints'],
    with: { positions: 'apart' },
    expect: violates(WINDOW_TOTALS),
  }),
  design({
    name: 'stream-window-idle-source',
    title: 'Idle source stalls the watermark',
    question: 'Is every window emitted when one of two sources has no more events?',
    explanation:
      'A window is emitted when the watermark passes it, and the watermark follows the slowest source. One source has no more events, so the watermark stops and the later windows are never emitted.',
    fixedBy: ['stream-window-checkpoints'],
    with: { goesOn: false },
    expect: violates(WINDOW_TOTALS),
  }),
  design({
    name: 'stream-window-checkpoints',
    title: 'Exactly-once windows with checkpoints',
    question: 'Is each event counted exactly once when results, state and offsets are committed in one checkpoint?',
    explanation:
      'Results, partial sums and offsets are committed in one checkpoint, so a worker restores a consistent state and no result is published twice. An idle source does not hold the watermark back.',
    expect: holds(),
  }),
]);
