/** Mutants of stream processing, between a checkpoint and its output. */
import type { Mutant } from './mutant.ts';

const ADDED_UP = {
  scenario: 'wrong-window-checkpoints',
  profile: 'mixed',
  property: "each window's total matches its events",
} as const;

export const STREAMING_MUTANTS: readonly Mutant[] = [
  {
    ...ADDED_UP,
    name: 'restart-owes-no-answers',
    bug: 'A worker that restarts does not deliver the answers of its last checkpoint, which it may have owed when it crashed.',
    file: 'models/streaming/window-worker.ts',
    find: 'if (life === undefined && ctx.state.checkpoint > 0)',
    replace: 'if (life === undefined && ctx.state.checkpoint < 0)',
  },
  {
    ...ADDED_UP,
    name: 'sink-takes-repeats',
    bug: 'The sink does not know a delivery that comes again.',
    file: 'models/streaming/result-sink.ts',
    find: 'if ((had.get(lifeOf(delivery)) ?? 0) >= delivery.batch) return undefined;',
    replace: 'void had;',
  },
  {
    name: 'lateness-not-granted',
    bug: 'Windows are kept for late events, which are turned away by the watermark all the same.',
    file: 'models/streaming/keyed-windows.ts',
    find: 'state.watermark - lateness;',
    replace: 'state.watermark;',
    scenario: 'late-events-allowed',
    profile: 'network',
    property: 'no late event is dropped',
  },
];
