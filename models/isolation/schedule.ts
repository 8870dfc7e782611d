/**
 * Runs a hand-written interleaving of statements, as if each transaction were typed into its own terminal. Each
 * statement finishes or blocks before the next one starts. Statements for a blocked transaction are queued until it
 * resumes. See `playSchedule` for the syntax.
 */
import { ConfigError } from '../../sim/index.ts';
import type { IsolationRules } from './levels.ts';
import type { RowPredicate, RowStatement } from './statement.ts';
import { isolationState } from './table-state.ts';
import { TransactionTable, type Rows, type Settled, type StatementOutcome } from './transaction-table.ts';

/** The outcome of a statement at one point in a schedule. A statement that blocks appears again when it resumes. */
export interface PlayedStatement {
  /** The name of the transaction, such as `T1`. */
  readonly transaction: string;
  /** The statement as written. It is empty for a transaction that was aborted after its last statement. */
  readonly statement: string;
  /** The outcome. `refused` means that the transaction had already ended. */
  readonly outcome: 'done' | 'waits' | 'aborted' | 'refused';
  /** The rows that the statement read or wrote. */
  readonly rows?: Rows;
  /** The transactions that block the statement. */
  readonly behind?: readonly string[];
  /** The reason for the abort. */
  readonly why?: string;
}

/** The result of `playSchedule`. */
export interface PlayedSchedule {
  /** The outcomes of the statements, in the order in which they occurred. */
  readonly steps: readonly PlayedStatement[];
  /** The final status of each transaction. */
  readonly transactions: Readonly<Record<string, 'committed' | 'aborted' | 'open' | 'waiting'>>;
  /** The committed rows at the end. */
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

/** Parses a key or a predicate. */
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
  // Accept only short keys here, or `read` would be parsed as reading the row `ead`.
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

/**
 * Runs transaction statements in exactly the given order under an isolation level, and reports which ones block or
 * abort, and why.
 *
 * Each line is the name of a transaction followed by one or more statements:
 *
 * - `r1`, `r stock`, `r value=30`, `r value%3=0` read a row, or the rows that match a predicate.
 * - `lock 1` is `SELECT … FOR UPDATE`. It also takes a predicate.
 * - `w1=11`, `w1+=5`, `set value=a to b` write a row, add to it, or write the rows that match a predicate.
 * - `insert 3=30`, `delete 1`, `delete value=20` insert and delete rows.
 * - `c` commits. `abort` and `rollback` abort.
 *
 * After `r`, `lock` and `delete`, `all` and `*` mean every row, unless a row has that name. Adding to a value that is
 * not a number aborts the transaction.
 *
 * ```ts
 * playSchedule(postgres('repeatable read'), { 1: 10 }, ['T1 r1', 'T2 r1', 'T1 w1=11', 'T2 w1=12', 'T1 c']);
 * ```
 *
 * @throws ConfigError if a line cannot be parsed.
 */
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
    // No statements remain, so blocked transactions run into their lock timeout, if there is one.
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
      // Blocked statements may have advanced and now wait for a different transaction.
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
