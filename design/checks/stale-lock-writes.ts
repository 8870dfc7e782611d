/** The mutual exclusion check for a store that is protected by a lock. */
import { eventPlot, withPlot } from '../../sim/check/core/plot.ts';
import {
  checkOptions,
  type CallObserver,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { KvStoreState } from '../../models/storage/kv-store.ts';
import { notEvaluated } from './component-verdicts.ts';
import { requestOf } from '../observation/received-calls.ts';

/** The options of `noStaleLockWrites`. */
export interface StaleLockWritesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The node of a `kvStore`, or the nodes of its shards and replicas. */
  readonly store: NodeRef | readonly NodeRef[];
}

const OPTIONS: OptionFields<StaleLockWritesOptions> = { name: 'a name', store: 'the node of a kvStore' };

interface LateWrite {
  readonly at: Micros;
  readonly node: string;
}

/** Follows the writes under a lock. Their responses show the order even if a store keeps no tokens, or has lost them. */
class TokenWatch {
  late: LateWrite | undefined;
  /** The time at which each late write was acknowledged. */
  readonly lateWrites = new Map<string, Micros>();
  /** The highest token that the store has acknowledged for each key. */
  readonly tokens = new Map<string, number>();
  /** For each write, whether a later holder's write had been acknowledged when its first attempt arrived. */
  private readonly isOvertaken = new Map<string, boolean>();

  readonly observer: CallObserver = (event, call, at) => {
    const { op, key = '', operation = '', token } = requestOf(call) ?? {};
    if (op === 'read' || token === undefined) return;
    const highest = this.tokens.get(key) ?? 0;
    if (event === 'arrived' && !this.isOvertaken.has(operation)) this.isOvertaken.set(operation, token < highest);
    if (event === 'rejected' && this.isOvertaken.get(operation) === true) this.isOvertaken.delete(operation);
    if (event !== 'replied') return;
    if (token < highest && this.isOvertaken.get(operation) === true) {
      this.late ??= { at, node: call.to.id };
      this.lateWrites.set(operation, at);
    }
    this.tokens.set(key, Math.max(highest, token));
  };
}

/** Checks mutual exclusion as a store observes it: the store accepts no write with an older fencing token after one with a newer token. */
export function noStaleLockWrites(options: StaleLockWritesOptions): Check {
  checkOptions(options, OPTIONS, 'noStaleLockWrites');
  const { name } = options;
  const stores = [options.store].flat().map(({ id }) => id);
  const base = { check: name, kind: 'always' } as const;
  return {
    name,
    kind: 'always',
    promise: 'no lock holder writes after a later holder has written',
    watches: () => stores,
    begin(view) {
      const watch = new TokenWatch();
      for (const store of stores) view.observe?.(store, watch.observer);
      return {
        // A store that keeps tokens also knows the order of concurrent writes.
        handled({ id }) {
          if ((view.state<KvStoreState>(id)?.memory?.overtaken ?? 0) > 0) watch.late ??= { at: view.now, node: id };
        },
        finish() {
          if (watch.late !== undefined) {
            const { at, node } = watch.late;
            const sentence = `${node} accepted a write from a former lock holder after a later holder had written`;
            const violation = { code: 'stale-lock-write', node };
            const witness = { sentence, at, operations: [], nodes: [node], facts: {}, violation };
            const verdict = { ...base, status: 'violated', message: sentence, witness } as const;
            return withPlot(verdict, view, () => eventPlot('Writes by former holders', [...watch.lateWrites.values()]));
          }
          if (watch.tokens.size === 0) return { ...notEvaluated(name, 'no write was made under a lock'), ...base };
          const message = `lock holders wrote to ${stores.join(', ')} in the order in which they got the lock`;
          return { ...base, status: 'held', message };
        },
      };
    },
  };
}
