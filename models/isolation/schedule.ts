/**
 * Schedules of statements, played as if typed by hand into one window a transaction: each statement has come to its end, or to waiting, before
 * the next one is given. What is given to a transaction that waits is done when it goes on.
 *
 * `T1 r1` reads row 1, `T1 r value=30` and `T1 r value%3=0` read by a predicate, `T1 lock 1` reads it for update; `T1 w1=11` writes, `T1 w1+=5`
 * adds; `T1 set value=a to b`, `T1 insert 3=30`, `T1 delete 1`, `T1 delete value=20`; `T1 c` commits, `T1 abort` and `T1 rollback` do not.
 * One line can have several statements. A row whose name is a word is read as `T1 r stock`.
 * After `r`, `lock` and `delete`, `all` and `*` mean every row, unless a row has that name.
 */
import { ConfigError } from '../../sim/index.ts';
import type { IsolationRules } from './levels.ts';
import type { RowPredicate, RowStatement } from './statement.ts';
import { isolationState } from './table-state.ts';
import { TransactionTable, type Rows, type Settled, type StatementOutcome } from './transaction-table.ts';

/** What came of a statement at one moment. One that waited comes up again when it goes on. */
export interface PlayedStatement {
  /** `T1`. */
  readonly transaction: string;
  /** As in the schedule; empty for a transaction that was aborted between statements, and was given none afterwards. */
  readonly statement: string;
  /** `refused`: its transaction is over. */
  readonly outcome: 'done' | 'waits' | 'aborted' | 'refused';
  /** What was read or written. */
  readonly rows?: Rows;
  /** Whom it waits for. */
  readonly behind?: readonly string[];
  /** By which rule it was aborted. */
  readonly why?: string;
}

export interface PlayedSchedule {
  /** In the order in which it came about. */
  readonly steps: readonly PlayedStatement[];
  /** How each transaction ended. */
  readonly transactions: Readonly<Record<string, 'committed' | 'aborted' | 'open' | 'waiting'>>;
  /** What is committed at the end. */
  readonly rows: Readonly<Record<string, unknown>>;
}

type Word = { readonly text: string; readonly act: RowStatement | 'commit' | 'abort' };

const VALUE = String.raw`[^\s=%,]+`;
const PREDICATE = String.raw`value(?:%\d+=0|=${VALUE})`;

const numberOr = (text: string): string | number => (/^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text);

function predicate(text: string): RowPredicate {
  const divisor = /%(\d+)=0$/.exec(text)?.[1];
  return divisor === undefined ? { equals: numberOr(text.slice('value='.length)) } : { divisibleBy: Number(divisor) };
}

/** What is meant by a key or a predicate. */
const rowsOf = (text: string): { key: string } | { where: RowPredicate } =>
  /^value[=%]/.test(text) ? { where: predicate(text) } : { key: text };

const FORMS: readonly (readonly [RegExp, (...parts: string[]) => Word['act']])[] = [
  [/^(?:c|commit)(?=\s|$)/, () => 'commit'],
  [/^(?:aborts?|rollback)(?=\s|$)/, () => 'abort'],
  [new RegExp(`^insert (${VALUE})=(${VALUE})`), (key, value) => ({ op: 'insert', key, value: numberOr(value) })],
  [new RegExp(`^delete (${PREDICATE}|${VALUE})`), (rows) => ({ op: 'delete', ...rowsOf(rows) })],
  [new RegExp(`^lock (${PREDICATE}|${VALUE})`), (rows) => ({ op: 'read', ...rowsOf(rows), lock: 'exclusive' })],
  [
    new RegExp(`^set (${PREDICATE}) to (${VALUE})`),
    (rows, value) => ({ op: 'write', ...rowsOf(rows), value: numberOr(value) }),
  ],
  [new RegExp(`^r (${PREDICATE}|${VALUE})`), (rows) => ({ op: 'read', ...rowsOf(rows) })],
  // Not any word that begins with an r: `read` would be the row `ead`.
  [/^r(\d+|[a-zA-Z]\d*)/, (key) => ({ op: 'read', key })],
  [/^w(\w+)\+=(-?\d+)/, (key, by) => ({ op: 'write', key, add: Number(by) })],
  [new RegExp(`^w(\\w+)=(${VALUE})`), (key, value) => ({ op: 'write', key, value: numberOr(value) })],
] as readonly (readonly [RegExp, (...parts: string[]) => Word['act']])[];

function parsed(line: string): { readonly name: string; readonly words: readonly Word[] } {
  const [, name = '', body = ''] = /^\s*(\w+)\s+(.*?)\s*$/.exec(line) ?? [];
  const words: Word[] = [];
  for (let rest = body; rest !== '';) {
    const form = FORMS.find(([pattern]) => pattern.test(rest));
    const match = form?.[0].exec(rest);
    if (form === undefined || match === null || match === undefined) break;
    words.push({ text: match[0], act: form[1](...match.slice(1)) });
    rest = rest.slice(match[0].length);
    if (rest !== '' && !/^\s/.test(rest)) break;
    rest = rest.trimStart();
    if (rest === '') return { name, words };
  }
  throw new ConfigError('schedule', line, 'a transaction and its statements, such as T1 r1 w2=20 c');
}

/** Plays a schedule on a table with these rows. Throws ConfigError for a line that says nothing known. */
export function playSchedule(
  rules: IsolationRules,
  rows: Readonly<Record<string, unknown>>,
  schedule: readonly string[],
): PlayedSchedule {
  const player = new SchedulePlayer(rules, rows);
  const lines = schedule.map(parsed);
  const created = lines.flatMap(({ words }) =>
    words.flatMap(({ act }) =>
      typeof act === 'object' && (act.op === 'insert' || act.op === 'write') ? [act.key] : [],
    ),
  );
  const keys = new Set([...Object.keys(rows), ...created]);
  for (const { name, words } of lines) for (const word of words) player.give(name, withWildcard(word, keys));
  return player.ended();
}

/** Turns the key `all` or `*` into a predicate that matches every row, unless it is one of `keys`. */
function withWildcard({ text, act }: Word, keys: ReadonlySet<string | undefined>): Word {
  if (typeof act === 'string' || act.op === 'insert') return { text, act };
  const { key, ...rest } = act;
  return { text, act: (key === 'all' || key === '*') && !keys.has(key) ? { ...rest, where: { all: true } } : act };
}

interface Session {
  readonly name: string;
  readonly id: number;
  readonly queue: Word[];
  waitsWith?: Word;
  end?: 'committed' | 'aborted';
}

class SchedulePlayer {
  private readonly table: TransactionTable;
  private readonly state;
  private readonly sessions = new Map<string, Session>();
  private readonly steps: PlayedStatement[] = [];

  constructor(rules: IsolationRules, rows: Readonly<Record<string, unknown>>) {
    this.table = new TransactionTable(rules, 'playSchedule.rules');
    this.state = isolationState(Object.entries(rows));
  }

  give(name: string, word: Word): void {
    let session = this.sessions.get(name);
    if (session === undefined) {
      session = { name, id: this.table.begin(this.state), queue: [] };
      this.sessions.set(name, session);
    }
    session.queue.push(word);
    this.proceed(session);
  }

  ended(): PlayedSchedule {
    // Nothing else can happen: what waits is left to its time limit, if it has one.
    while (this.table.rules.lockTimeout < Infinity && this.state.waiting.length > 0) {
      const id = this.state.waiting[0] as number;
      this.settle(this.table.abort(this.state, id, 'waited too long').settled);
    }
    for (const session of this.sessions.values()) {
      const why = this.state.transactions.get(session.id)?.aborted;
      if (why !== undefined) this.note(session, { text: '', act: 'abort' }, { kind: 'aborted', why });
    }
    const rows = [...this.state.rows].map(([key, versions]) => [key, versions.at(-1)?.value] as const);
    return {
      steps: this.steps,
      transactions: Object.fromEntries(
        Array.from(this.sessions, ([name, { end, waitsWith }]) => [
          name,
          end ?? (waitsWith === undefined ? 'open' : 'waiting'),
        ]),
      ),
      rows: Object.fromEntries(rows.filter(([, value]) => value !== null)),
    };
  }

  private proceed(session: Session): void {
    while (session.waitsWith === undefined && session.queue.length > 0) {
      const word = session.queue.shift() as Word;
      if (session.end !== undefined) {
        this.steps.push({ transaction: session.name, statement: word.text, outcome: 'refused' });
        continue;
      }
      const { outcome, settled } = this.does(session.id, word.act);
      this.note(session, word, outcome);
      this.settle(settled);
      // Those that waited already may have got further, and wait for somebody else now.
      for (const id of [session.id, ...this.state.waiting]) this.settle(this.table.breakDeadlock(this.state, id));
    }
  }

  private does(id: number, act: Word['act']) {
    if (act === 'commit') return this.table.commit(this.state, id);
    return act === 'abort' ? this.table.abort(this.state, id) : this.table.execute(this.state, id, act);
  }

  private settle(settled: readonly Settled[]): void {
    for (const { transaction, outcome } of settled) {
      const session = this.sessionOf(transaction);
      const word = session.waitsWith as Word;
      delete session.waitsWith;
      this.note(session, word, outcome);
    }
    for (const { transaction } of settled) this.proceed(this.sessionOf(transaction));
  }

  private sessionOf(id: number): Session {
    return [...this.sessions.values()].find((session) => session.id === id) as Session;
  }

  private note(session: Session, word: Word, outcome: StatementOutcome): void {
    const step = { transaction: session.name, statement: word.text, outcome: outcome.kind };
    if (outcome.kind === 'waits') {
      session.waitsWith = word;
      this.steps.push({ ...step, behind: outcome.behind.map((id) => this.sessionOf(id).name) });
    } else if (outcome.kind === 'aborted') {
      session.end = 'aborted';
      this.steps.push({ ...step, why: outcome.why });
    } else {
      if (word.act === 'commit') session.end = 'committed';
      this.steps.push({ ...step, rows: outcome.rows });
    }
  }
}
