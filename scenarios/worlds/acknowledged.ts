import type { RunView } from '../../sim/index.ts';

/** Returns whether any operation of kind `f` succeeded. Used by `sometimes` checks to show that a run did real work. */
export const acknowledged = (view: RunView, f: string): boolean =>
  view.operations.some((operation) => operation.f === f && operation.outcome === 'ok');
