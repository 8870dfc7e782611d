/** Runs migration files on a new engine, statement by statement as psql does. */
import { quoteIdentifier } from '../../../sim/base/sql-quoting.ts';
import { isReservedChange } from '../cluster/configuration.ts';
import type { Clock, Engine, EngineConfig, BackendStep } from '../engine/engine.ts';
import { errorIn, message, messagesOf, textRows, typeOf, type Fields } from '../engine/wire.ts';
import { rewrite } from '../sql/rewrite.ts';
import { statementsOf } from '../sql/statements.ts';
import { seedSql } from '../virtual/install.ts';
import { tokenize } from '../virtual/lexer.ts';

export interface Migration {
  /** The path as error messages show it. */
  readonly file: string;
  readonly sql: string;
  /** Set if it is not the main database. It is created if it does not exist. */
  readonly database?: string;
}

export interface MigrationFailure {
  /** The file and the line, such as `db/001.sql:12`. */
  readonly place: string;
  readonly reason: string;
}

/** A statement with its COPY data, or psql's `\connect`. `start` is its position in the file. */
interface Command {
  readonly start: number;
  readonly sql: string;
  readonly data?: string;
  /** Set for psql's `\gexec`, which runs each value of the result as a statement. */
  readonly runsResult?: boolean;
  readonly database?: string;
}

const PID = 1;
const DUPLICATE_DATABASE = '42P04';
const GOLDEN_RATIO = 0.618033988749895;
const COPY = /^[ \t]*(COPY\b.*\bFROM stdin\b.*);[ \t]*\r?\n([^]*?)^\\\.\r?$/;
/** pg_dump uses the form with `dbname` for a name with special characters. */
const CONNECT = /^[ \t]*\\(?:c|connect) +(?:.*dbname='(.+)'"|"(.+?)"|([^\s;]+)).*$/;
const IGNORED = /^\\(?:(?:un)?restrict|encoding|echo|timing|set ON_ERROR_STOP)\b.*$/;
const GEXEC = /\\gexec\b/;
/** The parts of a dump or a script that are not SQL. */
const PSQL = [COPY, CONNECT, IGNORED, GEXEC].map(({ source }) => source).join('|');
const NEEDS_TRANSACTION = /^(lock|set\s+local)\b|^create\s+(\w+\s+)?temp[^]*\bon\s+commit\s+d/i;

/** Whether the text ends inside a string, a quoted name or a comment. */
const endsInQuote = (sql: string): boolean => tokenize(`${sql};`).at(-1)?.start !== sql.length;

function commandsOf(text: string): Command[] {
  const commands: Command[] = [];
  let from = 0;
  const addStatements = (to: number): void => {
    const part = text.slice(from, to);
    for (const { start, end, words } of statementsOf(part))
      if (!isReservedChange(words)) commands.push({ start: from + start, sql: part.slice(start, end) });
  };
  const pattern = new RegExp(PSQL, 'gim');
  for (let match; (match = pattern.exec(text)) !== null;) {
    const [all, copy, data = '', ...names] = match;
    const start = match.index;
    const database = names.find((name) => name !== undefined);
    if (endsInQuote(text.slice(from, start))) {
      pattern.lastIndex = start + 1;
      continue;
    }
    addStatements(start);
    const query = /^\\gexec/i.test(all) ? commands.pop() : undefined;
    if (query !== undefined) commands.push({ ...query, runsResult: true });
    if (copy !== undefined) commands.push({ start, sql: copy, data });
    if (database !== undefined) commands.push({ start, sql: '', database });
    from = start + all.length;
  }
  addStatements(text.length);
  // Migration tools put a file in a transaction, without which these statements do not work.
  const has = (pattern: RegExp): boolean => commands.some(({ sql }) => pattern.test(sql));
  if (!has(NEEDS_TRANSACTION) || has(/^(begin|start)\b/i)) return commands;
  return [{ start: 0, sql: 'begin' }, ...commands, { start: text.length, sql: 'commit' }];
}

class MigrationSession {
  readonly #engine: Engine;
  readonly #config: EngineConfig;
  readonly #clock: Clock;
  #isOpen = false;
  #logins: number;

  constructor(engine: Engine, config: EngineConfig, now: number, seed: number) {
    this.#logins = seed;
    this.#engine = engine;
    this.#config = config;
    this.#clock = { transaction: now, statement: now, now };
  }

  /** Returns the error, whose `P` is a position in the command. */
  async run({ sql, data, database, runsResult }: Command): Promise<Fields | undefined> {
    if (database !== undefined) return this.#connect(database);
    const rewritten = rewrite(sql, 'never');
    let step = await this.#send(message('Q', rewritten.sql));
    if (messagesOf(step.output).some((one) => typeOf(one) === 'G'))
      step = await this.#send(Buffer.concat([message('d', Buffer.from(data ?? '')), message('c')]));
    const error = this.#errorOf(step);
    const generated = runsResult && error === undefined ? textRows(messagesOf(step.output)).flat() : [];
    for (const statement of generated) {
      const failure = statement === null ? undefined : await this.run({ start: 0, sql: statement });
      if (failure !== undefined) return { ...failure, P: '0' };
    }
    return error && { ...error, P: String(rewritten.positionOf(Number(error['P'] ?? 1) - 1)) };
  }

  /** Creates a database unless it exists. */
  async create(database: string): Promise<Fields | undefined> {
    const sql = `create database ${quoteIdentifier(database)}`;
    const error = (await this.#connect(this.#config.database)) ?? (await this.run({ start: 0, sql }));
    return error?.['C'] === DUPLICATE_DATABASE ? undefined : error;
  }

  async close(): Promise<void> {
    if (this.#isOpen) await this.#engine.terminate(PID, this.#clock);
    this.#isOpen = false;
  }

  async #connect(database: string): Promise<Fields | undefined> {
    await this.close();
    const { user, password } = this.#config;
    const parameters = { user, database, 'orrery.pid': String(PID) };
    const error = this.#errorOf(await this.#engine.open(PID, { parameters, password }, this.#clock));
    return error ?? this.run({ start: 0, sql: seedSql((++this.#logins * GOLDEN_RATIO) % 1) });
  }

  /** Sleeps take no time. */
  async #send(input: Buffer): Promise<BackendStep> {
    const outputs: Uint8Array[] = [];
    let step = await this.#engine.send(PID, input, 'ready', this.#clock);
    while (step.state === 'calling') {
      outputs.push(step.output);
      step = await this.#engine.resume(PID, step.call === 'sessions' ? '[]' : '', this.#clock);
    }
    return { ...step, output: Buffer.concat([...outputs, step.output]) };
  }

  #errorOf({ output, state }: BackendStep): Fields | undefined {
    this.#isOpen = state !== 'closed';
    if (state === 'blocked') return { M: 'the statement waits for a lock' };
    return errorIn(messagesOf(output));
  }
}

function reasonOf({ M = '', D, H, W = '' }: Fields): string {
  const parts = [M, D, /^COPY .*/m.exec(W)?.[0], H];
  if (/^role ".*" does not exist/.test(M))
    parts.push('Create the role first, or use pg_dump --no-owner --no-privileges');
  if (M.endsWith('near "\\"')) parts.push('Replace this meta-command of psql with SQL');
  return parts.flatMap((part) => part?.replace(/\.$/, '') ?? []).join('. ');
}

/** Each file has a session of its own, so that its settings do not reach the next one. `now` is the time that they see. */
export async function migrate(
  engine: Engine,
  config: EngineConfig,
  migrations: readonly Migration[],
  now: number,
  seed = 0,
): Promise<MigrationFailure | undefined> {
  const session = new MigrationSession(engine, config, now, seed);
  const existing = new Set([config.database]);
  for (const { file, sql, database = config.database } of migrations) {
    const failure = existing.has(database) ? undefined : await session.create(database);
    if (failure !== undefined) return { place: `${file}:1`, reason: reasonOf(failure) };
    existing.add(database);
    for (const command of [{ start: 0, sql: '', database }, ...commandsOf(sql)]) {
      const error = await session.run(command);
      if (error === undefined) continue;
      const line = sql.slice(0, command.start + Number(error['P'] ?? 0)).split('\n').length;
      return { place: `${file}:${line}`, reason: reasonOf(error) };
    }
  }
  await session.close();
  return undefined;
}
