/** The durability check of a YAML design: a store still has every write that it acknowledged to any caller. */
import {
  checkOptions,
  instantText,
  type Check,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { notEvaluated, withoutWrites } from './component-verdicts.ts';
import { watchHandovers, type Handover } from './handovers.ts';
import { Causes, isAcknowledged, receivedCalls, type ReceivedCall } from './received-calls.ts';
import { IDEMPOTENCY_ROW, plainWrites, transactionWrites, type StoreWrite } from './store-writes.ts';
import { rowText, TableHistory, type Rows } from './table-history.ts';

/** The options of `durableWrites`. */
export interface DurableWritesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The nodes of each shard, and a function that returns its current rows, or undefined if it is down. */
  readonly shards: readonly {
    readonly nodes: readonly NodeRef[];
    readonly rows: (view: RunView) => Rows | undefined;
  }[];
  /**
   * Whether the rows include overwritten values, as a log does. If not, they are also read after each restart, and a write counts as
   * kept if it was present until a later one replaced it.
   * @defaultValue `false`
   */
  readonly log?: boolean;
  /**
   * The clients whose writes are checked.
   * @defaultValue All writes are checked.
   */
  readonly clients?: readonly NodeRef[];
  /**
   * The components that acknowledge writes on behalf of the store.
   * @defaultValue None.
   */
  readonly handovers?: readonly Handover[];
}

const OPTIONS: OptionFields<DurableWritesOptions> = {
  name: 'the name of the check',
  shards: 'a list of the nodes and the rows of each shard',
  log: true,
  clients: true,
  handovers: true,
};

/** The number of lost writes that a witness lists. */
const SHOWN = 5;

const UNREADABLE = 'the component is down or has no primary at the end of the run, so its data cannot be read';

/** A write, and a time at which the store did not have it. */
interface LostWrite extends StoreWrite {
  readonly missingAt: Micros;
}

function missingInLog(
  rows: Rows | undefined,
  writes: readonly StoreWrite[],
  at: Micros,
): ReadonlyMap<StoreWrite, Micros> {
  if (rows === undefined) return new Map();
  const logged = new Set([...rows].map(([key, value]) => rowText(key, value)));
  return new Map(writes.filter(({ key, value }) => !logged.has(rowText(key, value))).map((write) => [write, at]));
}

/** Returns the checked writes of a shard, and the lost ones. */
function compare(
  calls: readonly ReceivedCall[],
  findMissing: (writes: readonly StoreWrite[]) => ReadonlyMap<StoreWrite, Micros>,
  causes: Causes,
): { readonly writes: readonly StoreWrite[]; readonly lost: readonly LostWrite[] } {
  const [plain, committed] = [plainWrites(calls), transactionWrites(calls, causes)];
  const all = [...[...plain.values()].flat(), ...committed];
  const isChecked = ({ id, value }: StoreWrite): boolean => value !== null && causes.isChecked(id);
  const writes = all.filter(isChecked);
  const missingAt = findMissing(all);
  const isKept = (write: StoreWrite): boolean => !missingAt.has(write);
  // A database skips a request whose idempotency key a transaction has recorded.
  const recorded = new Set(committed.filter(isKept).map(({ key }) => key));
  const missing = [...plain].flatMap(([id, sameName]) =>
    sameName.some(isKept) || recorded.has(IDEMPOTENCY_ROW + id) ? [] : sameName,
  );
  return {
    writes,
    lost: [...missing, ...committed.filter((one) => !isKept(one))]
      .filter((one) => isAcknowledged(one) && isChecked(one))
      .map((one) => ({ ...one, missingAt: missingAt.get(one) as Micros })),
  };
}

const countOf = (writes: readonly StoreWrite[]): number => new Set(writes.map(({ id }) => id)).size;

function violation(check: string, writes: readonly LostWrite[], acknowledged: number, causes: Causes): Verdict {
  const lost = writes.toSorted((a, b) => a.acknowledgedAt - b.acknowledgedAt);
  const { id, key, value, caller, node, acknowledgedAt: at, missingAt } = lost[0] as LostWrite;
  const [count, cause] = [countOf(lost), causes.of(id)];
  const sentence =
    `${count} of ${acknowledged} acknowledged writes are lost: ${caller} wrote ${JSON.stringify(value)} to ${key}, ` +
    `acknowledged by ${node} at ${instantText(at)}, and at ${instantText(missingAt)} it is missing`;
  const operations = [...new Set(lost.flatMap((one) => causes.of(one.id)?.id ?? []))].slice(0, SHOWN);
  const witness = {
    sentence,
    // Reports date the loss of a client's operation by its cause.
    at: cause?.outcome === 'ok' ? at : missingAt,
    operations,
    nodes: [node],
    facts: { kind: 'lost', acknowledged, lost: count },
    ...(cause?.outcome === 'ok' ? { lost: { operation: cause.id, count, acknowledged, stored: { node, at } } } : {}),
  };
  return { check, kind: 'history', status: 'violated', message: sentence, witness };
}

/** Checks durability: a store keeps every write and every commit that it acknowledged to any caller. */
export function durableWrites(options: DurableWritesOptions): Check {
  const { name, shards, log = false, clients, handovers = [] } = checkOptions(options, OPTIONS, 'durableWrites');
  return {
    name,
    kind: 'history',
    findsLosses: true,
    promise: 'every acknowledged write is kept until a later one replaces it',
    watches: () => (log ? [] : shards.flatMap(({ nodes }) => nodes.map(({ id }) => id))),
    begin(view) {
      const watched = shards.map((shard) => ({
        ...shard,
        calls: receivedCalls(view, shard.nodes),
        table: new TableHistory(),
      }));
      const lives = new Map<string, number>();
      const notPassedOn = watchHandovers(view, handovers);
      return {
        handled({ id, life, status }) {
          if (status !== 'up' || lives.get(id) === life) return;
          lives.set(id, life);
          const shard = watched.find(({ nodes }) => nodes.some((node) => node.id === id));
          const recovered = shard?.rows(view);
          if (recovered !== undefined) shard?.table.record(view.now, recovered);
        },
        finish() {
          const causes = new Causes(view, clients);
          const results = watched.map(({ rows, calls, table }) => {
            const final = rows(view);
            if (!log && final !== undefined) table.record(view.end, final);
            const found = compare(
              calls,
              (all) => (log ? missingInLog(final, all, view.end) : table.missing(all)),
              causes,
            );
            return { ...found, isDown: final === undefined };
          });
          const sent = results.flatMap(({ writes }) => writes);
          const acknowledged = sent.filter(isAcknowledged);
          const withheld = [...notPassedOn(acknowledged.map(({ id }) => id)).values()];
          const dropped = [...plainWrites(withheld).values()].flat().filter(({ id }) => causes.isChecked(id));
          const lost = [
            ...results.flatMap((one) => one.lost),
            ...dropped.map((one) => ({ ...one, missingAt: view.end })),
          ];
          const count = countOf([...acknowledged, ...dropped]);
          if (lost.length > 0) return violation(name, lost, count, causes);
          if (sent.length === 0) return withoutWrites(name);
          const base = { check: name, kind: 'history' } as const;
          if (results.some((one) => one.isDown && one.writes.length > 0))
            return { ...base, status: 'undecided', message: UNREADABLE };
          if (count === 0) return notEvaluated(name, `none of ${countOf(sent)} writes was acknowledged`);
          return { ...base, status: 'held', message: `${count} acknowledged writes, none lost` };
        },
      };
    },
  };
}
