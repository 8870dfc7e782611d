/** One holder of a lock at a time, as what it guards has seen it: nobody wrote under a token after a higher one had been used. */
import { checkOptions, type Check, type NodeRef, type OptionFields } from '../../sim/index.ts';
import type { KvStoreState } from '../../models/storage/kv-store.ts';

export interface StaleLockWritesOptions {
  /** Of the check. */
  readonly name: string;
  /** The node of a `kvStore`, or the nodes of its shards. */
  readonly store: NodeRef | readonly NodeRef[];
}

const LATE_WRITER_OPTIONS: OptionFields<StaleLockWritesOptions> = { name: 'a name', store: 'the node of a kvStore' };

export function noStaleLockWrites(options: StaleLockWritesOptions): Check {
  checkOptions(options, LATE_WRITER_OPTIONS, 'noLateWriter');
  const { name } = options;
  const stores = [options.store].flat().map(({ id }) => id);
  const promise = 'nobody writes after a later holder of the lock has written';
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
              sentence: `${id} was written under a lock that somebody else had been granted since`,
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
              message: 'nothing to judge: nobody wrote under a lock',
            };
          return { ...base, status: 'held', message: `${stores.join(', ')} was written by holders in their order` };
        },
      };
    },
  };
}
