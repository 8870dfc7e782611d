/**
 * The resource that a lease protects: a document that clients read, modify and write back. Two concurrent writers cause
 * a lost update.
 *
 * With fencing, the resource durably records the highest token seen in any read or write and rejects lower ones. A
 * stale holder is rejected regardless of its clock (Kleppmann, "How to do distributed locking", 2016). Tokens order
 * leases, but not the messages under one lease, so each access also carries a sequence number, and (token, sequence
 * number) must increase. An earlier access that arrives late is rejected. A duplicate of the latest access is executed
 * once and answered twice, like a duplicate request in Raft (§8). Without fencing, the resource executes every request,
 * including duplicates.
 */
import { checkOptions, defineModel, reject, type Actor, type Context, type OptionFields } from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { recoverLog } from '../base/recover-log.ts';

export interface ProtectedResourceProtocol {
  load(access: Access): { readonly version: number };
  /** Replaces the document with version `base` + 1. */
  save(access: Access & { readonly base: number }): { readonly version: number };
}

export interface Access {
  readonly holder: string;
  readonly token: number;
  /** The sequence number of the access under its token. It starts at 1 and increases with each access. */
  readonly seq: number;
}

/** An access that the resource accepted. */
export interface AcceptedAccess extends Access {
  readonly kind: 'load' | 'save';
}

/** The record that is written to disk for each access. */
interface DocumentRecord {
  readonly version: number;
  readonly token: number;
  readonly seq: number;
}

export interface ProtectedResourceState {
  version: number;
  highestToken: number;
  /** The highest sequence number seen with the highest token. */
  highestSeq: number;
  /** The accesses that have become durable since the node started, in order. A crash may undo any other. */
  accepted: AcceptedAccess[];
  /** The number of lost updates: saves that replaced a version that their writer had not read. */
  overwritten: number;
  /** The number of accesses rejected for a stale token. */
  refused: number;
  /** The number of accesses rejected because a later access with the same token arrived first. */
  outOfOrder: number;
  /** The number of duplicate accesses that were answered without being executed again. */
  repeated: number;
  /** True after an fsync has failed. The resource then rejects every access until it restarts. */
  broken: boolean;
}

export interface ProtectedResourceOptions {
  /**
   * Whether to reject accesses whose (token, sequence number) is below the highest seen, and to execute duplicates only
   * once.
   * @defaultValue `true`
   */
  readonly fencing?: boolean;
}

const PROTECTED_RESOURCE_OPTIONS: OptionFields<ProtectedResourceOptions> = { fencing: true };

const FILE = 'document';
const NEW: DocumentRecord = { version: 0, token: 0, seq: 0 };

/** Creates a storage node that rejects a stale lease holder by checking its fencing token. */
export function protectedResource(
  options: ProtectedResourceOptions = {},
): Actor<ProtectedResourceState, ProtectedResourceProtocol> {
  checkOptions(options, PROTECTED_RESOURCE_OPTIONS, 'protectedResource');
  const { fencing = true } = options;
  const stop = (state: ProtectedResourceState): void => {
    state.broken = true;
  };
  return defineModel<ProtectedResourceState, ProtectedResourceProtocol>({
    role: 'resource',
    init: () => stateFrom(NEW),
    recover(disk, ctx) {
      const records = recoverLog<DocumentRecord>(FILE, disk, ctx);
      return stateFrom(records.at(-1) ?? NEW);
    },
    flows: {
      *load({ holder, token, seq }, ctx) {
        const access: AcceptedAccess = { kind: 'load', holder, token, seq };
        const isRepeated = ctx.update((state) => repeats(state, access, fencing));
        const version = ctx.update((state) => {
          if (!isRepeated) accept(state, access, state.version, ctx);
          return state.version;
        });
        yield* syncOrStop(ctx, stop);
        if (!isRepeated) ctx.update((state) => void state.accepted.push(access));
        return { version };
      },
      *save({ holder, token, seq, base }, ctx) {
        const access: AcceptedAccess = { kind: 'save', holder, token, seq };
        const isRepeated = ctx.update((state) => repeats(state, access, fencing));
        const version = ctx.update((state) => {
          // This duplicates the latest access. The document has not changed since, so the current version is the right
          // response.
          if (isRepeated) return state.version;
          const before = state.version;
          // The new version builds on `base`, so any changes saved since then are lost.
          accept(state, access, base + 1, ctx);
          if (base !== before) {
            state.overwritten++;
            ctx.note(`${holder} overwrites version ${before}, having seen only ${base}`);
          }
          return state.version;
        });
        yield* syncOrStop(ctx, stop);
        if (!isRepeated) ctx.update((state) => void state.accepted.push(access));
        return { version };
      },
    },
  });
}

/**
 * Rejects stale and out-of-order accesses. Returns true for a duplicate of the latest access, which needs only a
 * response.
 */
function repeats(state: ProtectedResourceState, { token, seq }: Access, fencing: boolean): boolean {
  if (state.broken) throw reject('disk-failed');
  if (!fencing) return false;
  if (token < state.highestToken) {
    state.refused++;
    throw reject('stale-token', `token ${token} is below ${state.highestToken}`);
  }
  if (token > state.highestToken || seq > state.highestSeq) return false;
  if (seq < state.highestSeq) {
    state.outOfOrder++;
    throw reject('out-of-order', `access ${seq} under token ${token} comes after ${state.highestSeq}`);
  }
  state.repeated++;
  return true;
}

/**
 * Accepts and records an access.
 * @throws CallError if the disk is full, in which case nothing has changed.
 */
function accept(
  state: ProtectedResourceState,
  access: AcceptedAccess,
  version: number,
  ctx: Context<ProtectedResourceState>,
): void {
  let { highestToken: token, highestSeq: seq } = state;
  if (access.token > token) ({ token, seq } = access);
  else if (access.token === token) seq = Math.max(seq, access.seq);
  ctx.disk.append(FILE, { version, token, seq } satisfies DocumentRecord);
  state.version = version;
  state.highestToken = token;
  state.highestSeq = seq;
}

const stateFrom = ({ version, token, seq }: DocumentRecord): ProtectedResourceState => ({
  version,
  highestToken: token,
  highestSeq: seq,
  accepted: [],
  overwritten: 0,
  refused: 0,
  outOfOrder: 0,
  repeated: 0,
  broken: false,
});
