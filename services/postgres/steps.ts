/** Names the statements in PostgreSQL's protocol. The login, and the preparation of a statement, are not steps. */
import { TypeTracker, type Types } from './engine/statement-types.ts';
import { Cursor } from './engine/wire.ts';
import { integerAt, Unread, type Call, type Decoder, type Messages } from '../../programs/os/protocols/decoder.ts';
import { queryParameters, queryText, type Bound } from './server/report.ts';
import { SessionAccess, WITHOUT_CATALOG, type Names } from './sql/access.ts';
import { sqlName, type SqlName } from './sql/statement-names.ts';

/** The first half of the code in a StartupMessage, and in a request for encryption or cancellation. */
const VERSION = 3;
const SPECIAL = 1234;

export const isPostgresStartUp = (bytes: string): boolean =>
  integerAt(bytes, 0, 4) === bytes.length && [VERSION, SPECIAL].includes(integerAt(bytes, 4, 2));

type Statement = SqlName & { readonly query?: Bound };

const statementOf = (sql: string): Statement => ({ ...sqlName(sql), query: { sql } });

const bound = (prepared: Statement | undefined, bind: Buffer, types: Types | undefined): Statement | undefined =>
  prepared?.query && { ...prepared, query: { sql: prepared.query.sql, bind, types } };

function databaseOf(login: string): string {
  const texts = Buffer.from(login.slice(4), 'latin1').toString().split('\0');
  const valueOf = (name: string): string | undefined => texts.find((_, at) => at % 2 === 1 && texts[at - 1] === name);
  return valueOf('database') || (valueOf('user') ?? '');
}

/** Splits one direction into messages. The first messages of a client have no type. */
class MessageReader {
  readonly unread = new Unread();
  private header: string | undefined;

  next(hasType: boolean): { readonly type: string; readonly header: string; readonly body: string } | undefined {
    const header = (this.header ??= this.unread.take(hasType ? 5 : 4));
    if (header === undefined) return undefined;
    const length = integerAt(header, header.length - 4, 4);
    if (length < 4) throw new Error('invalid message length');
    const body = this.unread.take(length - 4);
    if (body === undefined) return undefined;
    this.header = undefined;
    return { type: header.slice(0, -4), header, body };
  }
}

/** The response to a statement is the next ReadyForQuery, because an implicit transaction commits only before that. */
export class PostgresDecoder implements Decoder {
  private readonly messages: Messages;
  private readonly requests = new MessageReader();
  private readonly responses = new MessageReader();
  private readonly types = new TypeTracker();
  private readonly statements = new Map<string, Statement>();
  private readonly portals = new Map<string, Statement | undefined>();
  /** The calls that each ReadyForQuery will end, and those since the last Sync. */
  private readonly synced: Call[][] = [];
  private unsynced: Call[] = [];
  private hasStarted = false;
  /** Whether the server's next byte is its response to a request for encryption. */
  private isNegotiating = false;
  private hasFailed = false;
  /** The last statement of the open transaction that changes data. */
  private change: string | undefined;

  private readonly access: SessionAccess;
  /** The body of the StartupMessage. */
  private login = '';

  /** `namesIn` returns the catalog of a database, if it is known. */
  constructor(messages: Messages, namesIn?: (database: string) => Names | undefined) {
    this.messages = messages;
    this.access = new SessionAccess(() => namesIn?.(databaseOf(this.login)) ?? WITHOUT_CATALOG);
  }

  fromClient(bytes: string): void {
    this.requests.unread.text += bytes;
    for (let message; (message = this.requests.next(this.hasStarted)) !== undefined;) {
      const { type, header, body } = message;
      if (type === '') {
        this.isNegotiating = integerAt(body, 0, 2) === SPECIAL;
        this.hasStarted = !this.isNegotiating;
        this.login = body;
        if (this.hasStarted) this.sync();
      } else if ('QPBEDCSF'.includes(type)) this.read(type, Buffer.from(header + body, 'latin1'));
      if (type === 'Q' || type === 'S') this.sync();
    }
  }

  fromServer(bytes: string): void {
    this.responses.unread.text += this.isNegotiating ? bytes.slice(1) : bytes;
    this.isNegotiating = false;
    for (let message; (message = this.responses.next(true)) !== undefined;) {
      const { type, header, body } = message;
      if ('tTnZG'.includes(type)) this.types.fromServer(Buffer.from(header + body, 'latin1'));
      this.hasFailed ||= type === 'E';
      // A cursor fetches its rows without a Sync.
      const calls = type === 'Z' ? this.synced.shift() : type === 's' && this.synced.length === 0 && this.unsynced;
      for (const call of calls ? calls.splice(0) : []) this.messages.response(call, this.hasFailed);
      if (type === 'Z') this.hasFailed = false;
      if (type === 'Z' && this.synced.length + this.unsynced.length === 0) this.access.ready(body);
    }
  }

  private read(type: string, message: Buffer): void {
    this.types.fromClient(message);
    if (!'QPBE'.includes(type)) return;
    const cursor = new Cursor(message);
    const first = cursor.string();
    if (type === 'P') this.statements.set(first, statementOf(cursor.string()));
    else if (type === 'B')
      this.portals.set(first, bound(this.statements.get(cursor.string()), message, this.types.ofPortal(first)));
    else this.execute(type === 'Q' ? statementOf(first) : this.portals.get(first));
  }

  private execute({ name, column, isChange, query }: Statement = { name: 'EXECUTE', isChange: false }): void {
    const detail = name === 'COMMIT' ? this.change && `after ${this.change}` : column && `SET ${column}`;
    const statement = query?.sql;
    const describe = query?.bind && (() => queryText(query, true));
    const parameters = query && (() => queryParameters(query, name));
    const access = this.access.add(statement ?? name);
    this.unsynced.push(this.messages.request(name, detail, { statement, describe, access, parameters }));
    if (isChange) this.change = name;
    else if (/^(BEGIN|COMMIT|ROLLBACK)($|;)/.test(name)) this.change = undefined;
  }

  private sync(): void {
    this.synced.push(this.unsynced);
    this.unsynced = [];
  }
}
