/** Runs the messages of one connection on the shared backend, and tracks the state that they change. */
import { Buffer } from 'node:buffer';
import { Cursor, int16, message, typeOf } from '../engine/wire.ts';
import { statementsOf } from '../sql/statements.ts';
import { tokenize } from '../virtual/lexer.ts';
import { needsServer, type Backend } from './backend.ts';
import type { Connection } from './connection.ts';
import { overlap, type Sharing } from './sharing.ts';

/** Returns the tokens of a statement, with names as PostgreSQL folds them. */
const wordsOf = (sql: string): string[] =>
  tokenize(sql).map(({ kind, start, end }) =>
    kind === 'identifier' ? sql.slice(start + 1, end - 1).replaceAll('""', '"') : sql.slice(start, end).toLowerCase(),
  );

/** Returns the words of each statement, or nothing if `sql` does not match. */
const statementsWith = (pattern: RegExp, sql: string): string[][] =>
  pattern.test(sql) ? statementsOf(sql).map(({ start, end }) => wordsOf(sql.slice(start, end))) : [];

function sqlOf(parse: Buffer | undefined): string {
  const cursor = parse && new Cursor(parse);
  cursor?.string();
  return cursor?.string() ?? '';
}

/** Returns the CopyInResponse for COPY FROM STDIN. It counts only the columns that the statement lists. */
function copyInResponse(sql: string): Buffer | undefined {
  const statements = statementsWith(/stdin/i, sql);
  const words = statements.find((one) => one[0] === 'copy' && one[one.indexOf('from') + 1] === 'stdin');
  if (words === undefined) return undefined;
  if (statements.length > 1) throw needsServer('PGlite cannot run COPY FROM STDIN in a query with several statements');
  const from = words.indexOf('from');
  const format = words.includes('binary', from) ? 1 : 0;
  const columns = words.slice(0, from).filter((word) => word === '(' || word === ',');
  return message('G', Buffer.from([format]), int16(columns.length), ...columns.map(() => int16(format)));
}

export class Exchange {
  readonly output: Buffer[] = [];
  readonly #backend: Backend;
  readonly #sharing: Sharing;
  readonly #connection: Connection;
  #hasFailed = false;

  constructor(backend: Backend, sharing: Sharing, connection: Connection) {
    this.#backend = backend;
    this.#sharing = sharing;
    this.#connection = connection;
  }

  async take(one: Buffer): Promise<void> {
    const connection = this.#connection;
    const type = typeOf(one);
    if (connection.copy !== undefined) return this.#copy(one, connection.copy);
    if ('Hdcf'.includes(type) || (connection.isSkipping && type !== 'S')) return;
    // A Sync that only fetches notifications does not need the backend.
    if (type === 'S' && !connection.isInTransaction && !connection.isSkipping && connection.progress === 'none')
      return void this.output.push(...connection.notifications.splice(0), message('Z', Buffer.from('I')));
    await this.#sharing.switchTo(connection);
    if (!connection.isInTransaction) connection.firstTransactionId = this.#backend.nextTransactionId;
    if (type !== 'S' && connection.progress !== 'bound')
      connection.progress = 'PDC'.includes(type) ? 'prepared' : 'bound';
    const cursor = new Cursor(one);
    if (type === 'P') return this.#parse(one, cursor.string());
    if (type === 'B') return this.#bind(one, cursor);
    if (type === 'Q' || type === 'E') return this.#execute(one);
    const name = 'DC'.includes(type) && cursor.bytes(1).toString() === 'S' ? cursor.string() : undefined;
    if (name !== undefined && type === 'C')
      for (const { statements } of [connection, this.#backend]) statements.delete(name);
    if (name === undefined || type === 'C' || (await this.#load(name))) await this.#run(one);
  }

  /** Makes a statement name mean what it means to this connection. Returns false if that fails. */
  async #load(name: string): Promise<boolean> {
    const { statements } = this.#backend;
    const own = this.#connection.statements.get(name);
    const loaded = statements.get(name);
    if (own === undefined ? loaded === undefined : loaded?.equals(own)) return true;
    statements.delete(name);
    const output = await this.#backend.run(Buffer.concat([message('C', `S${name}`), ...(own ? [own] : [])]));
    const error = output.find((one) => typeOf(one) === 'E');
    if (error !== undefined) await this.#receive([error], 'P');
    else if (own !== undefined) statements.set(name, own);
    return error === undefined;
  }

  async #parse(one: Buffer, name: string): Promise<void> {
    const owners = [this.#connection, this.#backend];
    if (name === '') for (const { statements } of owners) statements.delete(name);
    if ((await this.#load(name)) && (await this.#run(one)))
      for (const { statements } of owners) statements.set(name, one);
  }

  async #bind(one: Buffer, cursor: Cursor): Promise<void> {
    const portal = cursor.string();
    const name = cursor.string();
    const sql = sqlOf(this.#connection.statements.get(name));
    this.#connection.portals.set(portal, sql);
    if (/set_config/i.test(sql)) {
      cursor.list(() => cursor.uint16());
      for (const value of cursor.values()) this.#sharing.findCustomSettings(`set ${value}`);
    }
    if (await this.#load(name)) await this.#run(one);
  }

  #sqlOf(one: Buffer): string {
    const text = new Cursor(one).string();
    return typeOf(one) === 'Q' ? text : (this.#connection.portals.get(text) ?? '');
  }

  async #execute(one: Buffer): Promise<void> {
    const connection = this.#connection;
    const sql = this.#sqlOf(one);
    if (typeOf(one) === 'Q') connection.statements.delete('');
    this.#sharing.findCustomSettings(sql);
    if (/\b(?:insert|nextval|setval)\b/i.test(sql))
      for (const other of this.#sharing.connections.values()) other.hasStaleSequences = other !== connection;
    else if (connection.hasStaleSequences && /\b(?:currval|lastval)\s*\(/i.test(sql))
      throw overlap('a value for currval() or lastval()');
    // The backend cannot wait for data, so the statement runs when all of it has arrived.
    const response = connection.status === 'E' ? undefined : copyInResponse(sql);
    if (response !== undefined) {
      connection.copy = [one];
      return void this.output.push(response);
    }
    const names = statementsWith(/deallocate/i, sql).flatMap((words) =>
      words[0] === 'deallocate' ? words.slice(-1) : [],
    );
    for (const name of names) await this.#load(name);
    if (await this.#run(one, sql))
      for (const name of names) for (const { statements } of [connection, this.#backend]) statements.delete(name);
  }

  async #copy(one: Buffer, messages: Buffer[]): Promise<void> {
    const type = typeOf(one);
    if (!'HS'.includes(type)) messages.push(one);
    if ('HSd'.includes(type)) return;
    this.#connection.copy = undefined;
    const input = Buffer.concat(messages);
    const output = await this.#backend.run(input);
    await this.#receive(
      output.filter((reply) => typeOf(reply) !== 'G'),
      typeOf(input),
    );
  }

  /** Returns whether the message succeeded. */
  async #run(one: Buffer, sql = ''): Promise<boolean> {
    const output = await this.#backend.run(one);
    await this.#receive(output, typeOf(one), sql);
    return !output.some((reply) => typeOf(reply) === 'E');
  }

  async #receive(output: readonly Buffer[], request: string, sql = ''): Promise<void> {
    const connection = this.#connection;
    const notifications: Buffer[] = [];
    const statements = statementsWith(/listen|reset|discard|rollback/i, sql).values();
    for (const one of output) {
      const type = typeOf(one);
      if (type === 'E') [this.#hasFailed, connection.isSkipping] = [true, request !== 'Q'];
      if (type === 'C') this.#completed(new Cursor(one).string(), statements.next().value ?? []);
      if (type === 'Z' && !'QS'.includes(request)) continue;
      if (type === 'Z') await this.#ready(one.toString('latin1', 5), notifications.splice(0));
      (type === 'A' ? notifications : this.output).push(one);
    }
    for (const one of notifications) this.#sharing.notify(connection, one);
  }

  #completed(tag: string, words: readonly string[]): void {
    const connection = this.#connection;
    if (tag === 'COMMIT') this.#commit();
    if (tag === 'ROLLBACK' && !words.includes('to')) this.#rollBack();
    if (/^(?:DISCARD|DEALLOCATE) ALL/.test(tag))
      for (const { statements } of [connection, this.#backend]) statements.clear();
    if (!/^(?:LISTEN|UNLISTEN|RESET|DISCARD ALL)/.test(tag)) return;
    const [verb = '', ...name] = words;
    connection.deferred.push([verb, name[0] === 'session' ? 'session' : name.join('').slice(0, 63)]);
  }

  #commit(): void {
    const next = this.#backend.nextTransactionId;
    this.#connection.hasCommitted ||= next !== this.#connection.firstTransactionId;
    this.#connection.firstTransactionId = next;
  }

  #rollBack(): void {
    this.#connection.firstTransactionId = this.#backend.nextTransactionId;
    this.#connection.deferred = [];
  }

  async #ready(status: string, notifications: readonly Buffer[]): Promise<void> {
    const connection = this.#connection;
    if (status === 'I') {
      if (this.#hasFailed || connection.isSkipping) this.#rollBack();
      this.#commit();
      connection.portals.clear();
      if (connection.deferred.length > 0) await this.#sharing.applyDeferred(connection);
    }
    connection.status = status;
    connection.progress = 'none';
    connection.isSkipping = false;
    this.#hasFailed = false;
    for (const one of notifications) this.#sharing.notify(connection, one);
    if (status === 'I') this.output.push(...connection.notifications.splice(0));
  }
}
