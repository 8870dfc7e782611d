/** The mutual exclusion check for a store that is protected by a lock. */
import { checkOptions, type Check, type NodeRef, type OptionFields } from '../../sim/index.ts';
import type { KvStoreState } from '../../models/storage/kv-store.ts';

/** The options of `noStaleLockWrites`. */
export interface StaleLockWritesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The node of a `kvStore`, or the nodes of its shards. */
  readonly store: NodeRef | readonly NodeRef[];
}

const OPTIONS: OptionFields<StaleLockWritesOptions> = { name: 'a name', store: 'the node of a kvStore' };

/** Checks mutual exclusion as a store observes it: the store accepts no write with an older fencing token after one with a newer token. */
export function noStaleLockWrites(options: StaleLockWritesOptions): Check {
  checkOptions(options, OPTIONS, 'noStaleLockWrites');
  const { name } = options;
  const stores = [options.store].flat().map(({ id }) => id);
  const promise = 'no lock holder writes after a later holder has written';
  const base = { check: name, kind: 'always' } as const;
  return {
    name,
    kind: 'always',
    promise,
    watches: () => stores,
    begin(view) {
      let found: { readonly at: number; readonly sentence: string; readonly id: string } | undefined;
      let writes = 0;
      return {
        handled({ id, status, state }) {
          const memory = status === 'up' ? (state as KvStoreState).memory : undefined;
          if (memory === undefined) return;
          writes = Math.max(writes, memory.tokens.size);
          if (memory.overtaken > 0)
            found ??= {
              at: view.now,
              id,
              sentence: `${id} accepted a write from a former lock holder after a later holder had written`,
            };
        },
        finish() {
          if (found !== undefined) {
            const { at, sentence, id } = found;
            const witness = { sentence, at, operations: [], nodes: [id], facts: {} };
            return { ...base, status: 'violated', message: sentence, witness };
          }
          if (writes === 0)
            return {
              ...base,
              status: 'undecided',
              unjudged: true,
              message: 'not evaluated: no write was made under a lock',
            };
          return {
            ...base,
            status: 'held',
            message: `lock holders wrote to ${stores.join(', ')} in the order in which they got the lock`,
          };
        },
      };
    },
  };
}
