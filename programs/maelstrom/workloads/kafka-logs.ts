/** Reconstructs the logs of the kafka workload from the offsets that sends and polls returned. */
import { canonicalJson, type Operation } from '../../../sim/index.ts';

export type Offset = number | bigint;

/** The input of an `assign` operation. */
export interface Assignment {
  readonly keys: readonly string[];
  /** Set in the final phase, in which a new client reads every key from its beginning. */
  readonly rewinds?: true;
}

/** A message at an offset, as one successful operation reported it. */
export interface Entry {
  readonly log: Log;
  readonly offset: Offset;
  /** The JSON of the message. */
  readonly message: string;
  readonly op: Operation;
}

export class Log {
  readonly key: string;
  /** Every send, whatever its outcome, by message. */
  readonly sends = new Map<string, Operation>();
  /** The first report of each offset. */
  readonly byOffset = new Map<Offset, Entry>();
  /** The first report of each message. */
  readonly byMessage = new Map<string, Entry>();
  readonly polled = new Set<string>();
  highestPolled: Entry | undefined;
  private successors: Map<Offset, Entry | undefined> | undefined;

  constructor(key: string) {
    this.key = key;
  }

  add(entry: Entry): void {
    const { offset, message, op } = entry;
    if (!this.byOffset.has(offset)) this.byOffset.set(offset, entry);
    if (!this.byMessage.has(message)) this.byMessage.set(message, entry);
    if (op.f !== 'poll') return;
    this.polled.add(message);
    if (this.highestPolled === undefined || offset > this.highestPolled.offset) this.highestPolled = entry;
  }

  /** Returns the entry with the next known offset. Offsets may be sparse. Call it only when the log is complete. */
  after(offset: Offset): Entry | undefined {
    if (this.successors === undefined) {
      const sorted = [...this.byOffset.values()].sort((a, b) => (a.offset < b.offset ? -1 : 1));
      this.successors = new Map(sorted.map((entry, i) => [entry.offset, sorted[i + 1]]));
    }
    return this.successors.get(offset);
  }
}

export interface Logs {
  readonly operations: readonly Operation[];
  readonly byKey: ReadonlyMap<string, Log>;
  /** The entries of each successful send and poll, in the order of the reply. */
  readonly entries: ReadonlyMap<Operation, readonly Entry[]>;
}

/** The history has a large integer as a string that ends in `n`. */
export const offsetOf = (plain: unknown): Offset =>
  typeof plain === 'string' ? BigInt(plain.slice(0, -1)) : (plain as number);

export function logsOf(operations: readonly Operation[]): Logs {
  const byKey = new Map<string, Log>();
  const logOf = (key: string): Log => byKey.get(key) ?? (byKey.set(key, new Log(key)).get(key) as Log);
  const entries = new Map<Operation, Entry[]>();
  for (const op of operations) {
    if (op.f === 'send') logOf(op.key).sends.set(canonicalJson(op.input), op);
    if (op.outcome !== 'ok' || (op.f !== 'send' && op.f !== 'poll')) continue;
    const reported = op.f === 'send' ? { [op.key]: [[op.output, op.input]] } : op.output;
    const own = Object.entries(reported as Record<string, unknown[][] | null>).flatMap(([key, pairs]) =>
      (pairs ?? []).map(([at, value]) => ({
        log: logOf(key),
        offset: offsetOf(at),
        message: canonicalJson(value),
        op,
      })),
    );
    for (const entry of own) entry.log.add(entry);
    entries.set(op, own);
  }
  return { operations, byKey, entries };
}
