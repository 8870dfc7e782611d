/** The stream of deterministic commands that reproduces a server's changes, for the AOF and for replicas. */
import { encodeCommand } from '../protocol/encode.ts';

export interface Effect {
  /** -1 if the command applies to no database. */
  readonly db: number;
  readonly words: readonly string[];
}

/** Messages reach replicas, but change no data. */
export const isMessage = ({ words }: Effect): boolean => /^s?publish$/i.test(words[0] as string);

export class Effects {
  private group: Effect[] = [];
  private readonly listeners: readonly ((effects: readonly Effect[]) => void)[];
  /** True while the AOF is replayed. */
  isMuted = false;

  constructor(listeners: Effects['listeners']) {
    this.listeners = listeners;
  }

  add(db: number, words: readonly string[]): void {
    if (!this.isMuted && this.listeners.length > 0) this.group.push({ db, words });
  }

  /** Ends the atomic group. */
  commit(): void {
    const { group } = this;
    if (group.length === 0) return;
    this.group = [];
    const effects = group.length === 1 ? group : [{ db: -1, words: ['MULTI'] }, ...group, { db: -1, words: ['EXEC'] }];
    for (const listener of this.listeners) listener(effects);
  }
}

/** Writes effects in RESP, with a SELECT wherever the database changes. */
export class EffectEncoder {
  /** The selected database, or -1 if the next effect selects its own. */
  db = -1;

  reset(): void {
    this.db = -1;
  }

  encode(effects: readonly Effect[]): string {
    let text = '';
    for (const { db, words } of effects) {
      if (db >= 0 && db !== this.db) text += encodeCommand(['SELECT', String((this.db = db))]);
      text += encodeCommand(words);
    }
    return text;
  }
}
