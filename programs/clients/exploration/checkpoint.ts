/** Saves the data of the services together with what the exploring users know, so that a trial can be undone. */
import type { World } from '../../../sim/internal.ts';
import { serviceStatesIn, UnrestorableState } from '../load/service-state.ts';
import type { Party } from './visitor.ts';

/** Returns false if the data cannot be restored any more. */
export type Restore = () => boolean;

function ifRestorable<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof UnrestorableState) return undefined;
    throw error;
  }
}

/** Returns undefined without a database that can be saved. Messages, mail and a program's memory are not restored. */
export function saveCheckpoint(world: World, party: Party): Restore | undefined {
  const stores = serviceStatesIn(world).flatMap(([, one]) =>
    one?.kind === 'tables' || one?.kind === 'keys' ? one : [],
  );
  const states = stores.some(({ kind }) => kind === 'tables') && ifRestorable(() => stores.map((one) => one.save()));
  if (!states) return undefined;
  const restoreUsers = party.save();
  const restore = (): true => {
    for (const state of states) state.restore();
    restoreUsers();
    return true;
  };
  return () => ifRestorable(restore) ?? false;
}
