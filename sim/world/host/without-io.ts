/** Node's modules with I/O, in a form that code can import and cannot call during a run. */
import { activeHost, nodeModule } from './calls.ts';
import { SetUpError } from '../../base/errors.ts';

const WITH_IO =
  /^(_http_|_tls_)|^(child_process|cluster|dgram|dns|fs|http2?|https|inspector|net|repl|sqlite|test|tls|trace_events|wasi|worker_threads)(\/|$)/;
/** The functions and classes of those modules that only compute. */
const COMPUTING = new RegExp(
  [
    '^(isIP|validateHeader|getDefault|markAs|isMarkedAs)',
    '^(MessageChannel|MessagePort|receiveMessageOnPort|getEnvironmentData|BlockList|SocketAddress)$',
    '^(Agent|IncomingMessage|OutgoingMessage|ServerResponse|getCiphers|checkServerIdentity|createSecureContext|Stats|Dirent)$',
  ].join('|'),
);

export const AS_PROGRAM = 'run code that needs it as a program with machines()';

/** `id` is the name of a module without `node:`. */
export const hasIo = (id: string): boolean => WITH_IO.test(id);

/** Throws during a run. While a package loads, its I/O works as usual. */
function refuse(name: string): void {
  const host = activeHost();
  if (host === undefined) return;
  const loop = host.node?.eventLoop;
  if (loop !== undefined) throw loop.rejectIo(name);
  // A library may catch the error and carry on.
  host.dropped.note('I/O');
  const remedy = `a transport or store that uses ctx. Otherwise, ${AS_PROGRAM}`;
  throw new SetUpError(name, 'real I/O, which a simulation cannot do', remedy);
}

export const isInMemory = ([path]: readonly unknown[]): boolean => path === ':memory:';

/** SQLite reaches the host by itself, in native code. */
const SQL = {
  file: /(^|;)\s*(attach\b(?![^;]*':memory:')|vacuum\b[^;]*\binto\b)/i,
  'host-time': /'(now|localtime|utc)'|\bcurrent_(date|time)|\b(unixepoch|date|time|datetime|julianday)\(\s*\)/i,
  'host-random': /\brandom(blob)?\s*\(/i,
} as const;

function inspectSql(sql: string): void {
  if (SQL.file.test(sql)) refuse('a SQLite file');
  for (const code of ['host-time', 'host-random'] as const) {
    const [use] = SQL[code].exec(sql) ?? [];
    const text = `SQLite takes ${use} from the host, so the run may not repeat: pass the value as a parameter`;
    if (use !== undefined) activeHost()?.noteGap(code, 'SQLite', text);
  }
}

/** Returns a database in memory whose statements cannot reach the host unnoticed. */
export function watchedDatabase(database: object): object {
  for (const name of ['exec', 'prepare']) {
    const method = Reflect.get(database, name) as (...args: unknown[]) => unknown;
    const value = (...args: unknown[]): unknown => (inspectSql(String(args[0])), method.apply(database, args));
    Object.defineProperty(database, name, { value, writable: true, configurable: true });
  }
  return database;
}

function outsideRuns(name: string, original: () => unknown): unknown {
  const isDatabase = name === 'sqlite.DatabaseSync';
  return new Proxy(original, {
    apply: (...call) => (refuse(`${name}()`), Reflect.apply(...call)),
    construct(type, args, derived) {
      if (isDatabase && isInMemory(args)) return watchedDatabase(Reflect.construct(type, args, derived));
      refuse(isDatabase ? 'a SQLite file' : `${name}()`);
      return Reflect.construct(type, args, derived);
    },
  });
}

export function withoutIo(id: string): object {
  const module = nodeModule(`node:${id}`) as Readonly<Record<string, unknown>>;
  const members = Object.keys(module).map((key) => {
    if (key === 'promises') return [key, withoutIo(`${id}/promises`)];
    const member = module[key];
    const isKept = typeof member !== 'function' || COMPUTING.test(key);
    return [key, isKept ? member : outsideRuns(`${id}.${key}`, member as () => unknown)];
  });
  return Object.fromEntries(members);
}
