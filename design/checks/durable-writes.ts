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

type Rows = Iterable<readonly [key: string, value: unknown]>;

/** The options of `durableWrites`. */
export interface DurableWritesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The nodes of each shard, and a function that returns its rows at the end of a run, or undefined if it is down. */
  readonly shards: readonly {
    readonly nodes: readonly NodeRef[];
    readonly rows: (view: RunView) => Rows | undefined;
  }[];
  /**
   * Whether the rows include overwritten values, as a log does. If not, a write also counts as kept if a later one has replaced it.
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

const rowText = (key: string, value: unknown): string => JSON.stringify([key, value ?? null]);

function keptInLog(rows: Rows): (write: StoreWrite) => boolean {
  const logged = new Set([...rows].map(([key, value]) => rowText(key, value)));
  return ({ key, value }) => logged.has(rowText(key, value));
}

/** A write is lost if its key ends with no value, or with one that was acknowledged before the write was sent. */
function keptInTable(rows: Rows, writes: readonly StoreWrite[]): (write: StoreWrite) => boolean {
  const values = new Map(rows);
  const writtenBy = new Map<string, Micros>();
  for (const { key, value, acknowledgedAt } of writes)
    if (rowText(key, value) === rowText(key, values.get(key)))
      writtenBy.set(key, Math.max(acknowledgedAt, writtenBy.get(key) ?? 0));
  return ({ key, sentAt }) => (writtenBy.get(key) ?? ((values.get(key) ?? null) === null ? -1 : Infinity)) >= sentAt;
}

/** Returns the checked writes of a shard, and the lost ones unless the shard is down. */
function compare(
  calls: readonly ReceivedCall[],
  rows: Rows | undefined,
  isLog: boolean,
  causes: Causes,
): { readonly writes: readonly StoreWrite[]; readonly lost?: readonly StoreWrite[] } {
  const [plain, committed] = [plainWrites(calls), transactionWrites(calls, causes)];
  const all = [...[...plain.values()].flat(), ...committed];
  const isChecked = ({ id, value }: StoreWrite): boolean => value !== null && causes.isChecked(id);
  const writes = all.filter(isChecked);
  if (rows === undefined) return { writes };
  const isKept = isLog ? keptInLog(rows) : keptInTable(rows, all);
  // A database skips a request whose idempotency key a transaction has recorded.
  const recorded = new Set(committed.filter(isKept).map(({ key }) => key));
  const missing = [...plain].flatMap(([id, namesakes]) =>
    namesakes.some(isKept) || recorded.has(IDEMPOTENCY_ROW + id) ? [] : namesakes,
  );
  return {
    writes,
    lost: [...missing, ...committed.filter((one) => !isKept(one))].filter(
      (one) => isAcknowledged(one) && isChecked(one),
    ),
  };
}

const countOf = (writes: readonly StoreWrite[]): number => new Set(writes.map(({ id }) => id)).size;

function violation(
  check: string,
  writes: readonly StoreWrite[],
  acknowledged: number,
  causes: Causes,
  end: Micros,
): Verdict {
  const lost = writes.toSorted((a, b) => a.acknowledgedAt - b.acknowledgedAt);
  const { id, key, value, caller, node, acknowledgedAt: at } = lost[0] as StoreWrite;
  const [count, cause] = [countOf(lost), causes.of(id)];
  const sentence =
    `${count} of ${acknowledged} acknowledged writes are lost: ${caller} wrote ${JSON.stringify(value)} to ${key}, ` +
    `acknowledged by ${node} at ${instantText(at)}, and at ${instantText(end)} it is missing`;
  const operations = [...new Set(lost.flatMap((one) => causes.of(one.id)?.id ?? []))].slice(0, SHOWN);
  const witness = {
    sentence,
    at,
    operations,
    nodes: [node],
    facts: { kind: 'lost', acknowledged, lost: count },
    ...(cause?.outcome === 'ok' ? { lost: { operation: cause.id, count, acknowledged, stored: { node, at } } } : {}),
  };
  return { check, kind: 'history', status: 'violated', message: sentence, witness };
}

/** Checks durability: at the end of the run, a store has every write and every commit that it acknowledged to any caller. */
export function durableWrites(options: DurableWritesOptions): Check {
  const { name, shards, log = false, clients, handovers = [] } = checkOptions(options, OPTIONS, 'durableWrites');
  return {
    name,
    kind: 'history',
    findsLosses: true,
    promise: 'every acknowledged write is present at the end, unless a later one has replaced it',
    begin(view) {
      const watched = shards.map((shard) => ({ ...shard, calls: receivedCalls(view, shard.nodes) }));
      const notPassedOn = watchHandovers(view, handovers);
      return {
        finish() {
          const causes = new Causes(view, clients);
          const results = watched.map(({ rows, calls }) => compare(calls, rows(view), log, causes));
          const sent = results.flatMap(({ writes }) => writes);
          const acknowledged = sent.filter(isAcknowledged);
          const withheld = [...notPassedOn(acknowledged.map(({ id }) => id)).values()];
          const dropped = [...plainWrites(withheld).values()].flat().filter(({ id }) => causes.isChecked(id));
          const lost = [...results.flatMap((one) => one.lost ?? []), ...dropped];
          const count = countOf([...acknowledged, ...dropped]);
          if (lost.length > 0) return violation(name, lost, count, causes, view.end);
          if (sent.length === 0) return withoutWrites(name);
          const base = { check: name, kind: 'history' } as const;
          if (results.some((one) => one.lost === undefined && one.writes.length > 0))
            return { ...base, status: 'undecided', message: UNREADABLE };
          if (count === 0) return notEvaluated(name, `none of ${countOf(sent)} writes was acknowledged`);
          return { ...base, status: 'held', message: `${count} acknowledged writes, none lost` };
        },
      };
    },
  };
}
