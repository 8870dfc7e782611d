/** The data that calls use, and their addresses. */
import { KeyedRandom } from '../../sim/index.ts';
import { maskedKey } from '../os/protocols/masks.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import type { CallAddress } from './plan.ts';

export interface Footprint {
  readonly reads: ReadonlySet<string>;
  readonly writes: ReadonlySet<string>;
  readonly isOpaque: boolean;
}

/** Keys are compared by their patterns, because their ids differ between executions. */
export const tableOf = (name: string): string => (name.includes(':') ? maskedKey(name) : name);

const hashOf = (text: string): number => Math.floor(new KeyedRandom(text, 'call').next() * 2 ** 32);

export const digestOf = ({ component, name, detail }: GatedCall): number => hashOf(`${component} ${name} ${detail}`);

export const traceOf = (calls: readonly GatedCall[]): number => hashOf(calls.map(digestOf).join());

/** A driver reads PostgreSQL's catalogue whenever its pool opens a connection. */
export function usesData({ access: { reads, writes, isOpaque = false } }: GatedCall): boolean {
  if (writes.length > 0) return true;
  return reads.length === 0 ? isOpaque : !reads.every((table) => /^(pg_|information_schema\.)/.test(table));
}

export const mayWrite = ({ access }: GatedCall): boolean => access.writes.length > 0 || access.isOpaque === true;

/** A COMMIT only repeats the writes of its transaction. */
export const isWriting = (call: GatedCall): boolean => mayWrite(call) && !call.isToProgram && call.name !== 'COMMIT';

export const countWrites = (calls: readonly GatedCall[], table: string): number =>
  calls.filter((call) => isWriting(call) && footprintOf([call]).writes.has(table)).length;

/** Whether the call has a lasting effect of its own. Inside a transaction, only the COMMIT has. */
export const isEffect = (call: GatedCall): boolean => mayWrite(call) && call.access.isPending !== true;

/** A Redis script names its keys, but a stored procedure with dynamic SQL does not name all its tables. */
const namesItsKeys = ({ name, access }: GatedCall): boolean =>
  /^(EVAL|FCALL|EXEC\b)/.test(name) && access.writes.length > 0;

/** Calls between programs count through the calls that their callees make. */
export function footprintOf(calls: readonly GatedCall[]): Footprint {
  const direct = calls.filter(({ isToProgram }) => !isToProgram);
  const accesses = direct.map(({ access }) => access);
  return {
    reads: new Set(accesses.flatMap(({ reads }) => reads.map(tableOf))),
    writes: new Set(accesses.flatMap(({ writes }) => writes.map(tableOf))),
    isOpaque: direct.some((call) => call.access.isOpaque === true && !namesItsKeys(call)),
  };
}

export const intersects = (a: Iterable<string>, b: ReadonlySet<string>): boolean => [...a].some((one) => b.has(one));

export const conflicts = (a: Footprint, b: Footprint): boolean =>
  a.isOpaque ||
  b.isOpaque ||
  intersects(a.writes, b.reads) ||
  intersects(a.writes, b.writes) ||
  intersects(b.writes, a.reads);

export const isNamed = (call: GatedCall, { component, name, digest }: Omit<CallAddress, 'nth'>): boolean =>
  call.component === component && call.name === name && (digest === undefined || digestOf(call) === digest);

/** A worker may do its jobs in any order, so a job's COMMIT is also identified by the last write before it. */
export function addressOf(call: GatedCall, calls: readonly GatedCall[], isOfJob = false): CallAddress {
  const { component, name } = call;
  const isAmbiguous = name === 'COMMIT' && calls.some((one) => isNamed(one, call) && one.detail !== call.detail);
  const kind = { component, name, ...(isOfJob && isAmbiguous && { digest: digestOf(call) }) };
  return { ...kind, nth: calls.filter((one) => isNamed(one, kind)).indexOf(call) + 1 };
}

export const callAt = (address: CallAddress, calls: readonly GatedCall[]): GatedCall | undefined =>
  calls.filter((one) => isNamed(one, address))[address.nth - 1];
