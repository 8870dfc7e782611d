/** Mutants of stream processing, between a checkpoint and its output. */
import type { Mutant } from './mutant.ts';

const ADDED_UP = {
  scenario: 'stream-window-checkpoints',
  profile: 'mixed',
  property: "each window's total matches its events",
} as const;

export const STREAMING_MUTANTS: readonly Mutant[] = [
  {
    ...ADDED_UP,
    name: 'restart-owes-no-answers',
    bug: 'A restarted worker does not redeliver the output of its last checkpoint.',
    file: 'models/streaming/window-worker.ts',
    find: 'if (life === undefined && ctx.state.checkpoint > 0)',
    replace: 'if (life === undefined && ctx.state.checkpoint < 0)',
  },
  {
    ...ADDED_UP,
    name: 'sink-takes-repeats',
    bug: 'The sink does not detect a duplicate delivery.',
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
    scenario: 'late-events-allowed-lateness',
    profile: 'network',
    property: 'no late event is dropped',
  },
];
