/**
 * Saves, compares and restores the keys of a running server. A key is copied when a command first might change it.
 * A restore bypasses the files on disk and the replication stream, so it needs one server that keeps running.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Micros } from '../../../sim/index.ts';
import {
  UnrestorableState,
  type Change,
  type SavedState,
  type ServiceState,
} from '../../../programs/clients/load/service-state.ts';
import { maskedKey } from '../../../programs/os/protocols/masks.ts';
import { decodeBytes } from '../../base/row-values.ts';
import { UndoLog } from '../../base/undo-log.ts';
import type { Database, Entry } from '../core/database.ts';
import type { RedisServer } from '../core/server.ts';
import { copyOf } from '../data/value.ts';
import { jsonOf } from './rows.ts';

export interface RunningServer {
  readonly server: RedisServer;
  /** Runs `act` in the server's own event, in which it can write to its clients. */
  readonly soon: (act: () => void) => void;
}

interface SavedKey {
  readonly db: Database;
  readonly key: string;
  readonly entry: Entry | undefined;
  /** On the clock of `ageOf`, or infinite. */
  readonly expiry: number;
}

const nowOf = ({ host }: RedisServer): number => Math.floor(host.wall() / 1_000);

/** The clock by which keys expire, in milliseconds. A restore sets it back to the time of the save. */
const ageOf = (server: RedisServer): number => nowOf(server) - server.expiry.postponement;

export class RedisState implements ServiceState {
  readonly kind = 'keys';
  private readonly log = new UndoLog<string, SavedKey>();
  private readonly running: () => RunningServer;

  /** `running` throws an UnrestorableState unless the service is one running server. */
  constructor(running: () => RunningServer) {
    this.running = running;
  }

  save(): SavedState {
    const { server, soon } = this.running();
    const age = ageOf(server);
    const checkServer = (): void => {
      if (this.running().server !== server) throw new UnrestorableState('Redis has restarted since the save');
    };
    server.beforeChange = (db, key) => this.log.record(`${db.index} ${key}`, () => copyKey(server, db, key));
    return this.log.save({
      changes(touched) {
        checkServer();
        return [...touched.values()].flatMap((saved) => changeOf(server, age, saved) ?? []);
      },
      restore(touched) {
        checkServer();
        server.expiry.postponement = nowOf(server) - age;
        for (const saved of touched.values()) restoreKey(server, saved);
        soon(() =>
          server.turn(() => {
            for (const { db, key } of touched.values()) db.signal(key);
            server.expiry.resume();
          }),
        );
      },
    });
  }

  /** A key is deleted in every database that has it. */
  evict(keys: readonly string[]): readonly Micros[] {
    const { server, soon } = this.running();
    const now = nowOf(server);
    return keys.flatMap((text) => {
      const forms = [Buffer.from(text).toString('latin1'), text];
      const left = server.databases.flatMap((db) => {
        const key = forms.find((one) => db.keys.has(one) && !db.isExpired(one, now));
        if (key === undefined) return [];
        const expiry = db.expiries.get(key) ?? Infinity;
        db.delete(key);
        soon(() => server.turn(() => db.reportDrop(key, 'evicted')));
        return [(expiry - now) * 1_000];
      });
      return left.length === 0 ? [] : [Math.max(...left)];
    });
  }
}

function copyKey({ expiry }: RedisServer, db: Database, key: string): SavedKey {
  const entry = db.keys.get(key);
  return {
    db,
    key,
    entry: entry && { ...entry, value: copyOf(entry.value) },
    expiry: (db.expiries.get(key) ?? Infinity) - expiry.postponement,
  };
}

function restoreKey(server: RedisServer, { db, key, entry, expiry }: SavedKey): void {
  db.memory += (entry?.memory ?? 0) - (db.keys.get(key)?.memory ?? 0);
  if (entry === undefined) db.keys.delete(key);
  else db.keys.set(key, entry);
  if (expiry === Infinity) db.expiries.delete(key);
  else db.expiries.set(key, expiry + server.expiry.postponement);
}

/** A key that has expired by itself is no change, and neither is another expiry time for the same value. */
function changeOf(server: RedisServer, savedAge: number, { db, key, entry, expiry }: SavedKey): Change | undefined {
  const now = nowOf(server);
  const current = db.isExpired(key, now) ? undefined : db.keys.get(key);
  if (current === undefined && (entry === undefined || ageOf(server) > expiry)) return undefined;
  const before = entry === undefined || savedAge > expiry ? undefined : { value: jsonOf(entry.value) };
  const after = current && { value: jsonOf(current.value) };
  const expiresAt = current && db.expiries.get(key);
  if (isDeepStrictEqual(before, after) && (expiresAt === undefined) === (expiry === Infinity)) return undefined;
  return {
    table: maskedKey(key),
    key: decodeBytes(key),
    ...(before && { before }),
    ...(after && { after }),
    ...(expiresAt !== undefined && { expiresIn: (expiresAt - now) * 1_000 }),
  };
}
