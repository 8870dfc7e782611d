/** The saved states of a service. Each records an item's old value when the item is first touched. */
import { UnrestorableState, type Change, type SavedState } from '../../programs/clients/load/service-state.ts';

/** Both methods get the items that have been touched since the save, in that order, with their saved values. */
interface Undo<K, V> {
  changes(touched: ReadonlyMap<K, V>): readonly Change[];
  restore(touched: ReadonlyMap<K, V>): void;
}

export class UndoLog<K, V = void> {
  /** One for each saved state, oldest first. Only the newest records. */
  private readonly levels: Map<K, V>[] = [];

  /** Must be called before an item changes. It does nothing until a state is saved. A new item needs no `copy`. */
  record(item: K, copy?: () => V): void {
    const level = this.levels.at(-1);
    if (level !== undefined && !level.has(item)) level.set(item, copy?.() as V);
  }

  save(undo: Undo<K, V>): SavedState {
    const { levels } = this;
    const own = new Map<K, V>();
    const depth = levels.push(own);
    const touched = (): Map<K, V> => {
      if (levels[depth - 1] !== own) throw new UnrestorableState('an older state has been restored');
      const all = new Map(own);
      for (const level of levels.slice(depth))
        for (const [item, value] of level) if (!all.has(item)) all.set(item, value);
      return all;
    };
    return {
      changes: () => undo.changes(touched()),
      restore() {
        undo.restore(touched());
        levels.length = depth;
        own.clear();
      },
    };
  }
}
