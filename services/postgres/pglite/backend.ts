/** One instance of PGlite, which is a PostgreSQL with a single backend, compiled to WebAssembly. */
import { Buffer } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Clock, EngineConfig } from '../engine/engine.ts';
import { errorIn, fieldsOf, message, MessageReader, textRows, typeOf, type Fields } from '../engine/wire.ts';
import { CLOCK_FILE, clockText } from '../virtual/install.ts';
import { takeSnapshot, type Emscripten } from './snapshot.ts';
import { CALL_CODE } from './sql.ts';

interface Pglite {
  readonly Module: Emscripten & { _ReadNextFullTransactionId(): bigint; readonly _pg_global_prng_state: number };
  execProtocolRawStream(
    input: Uint8Array,
    options: { syncToFs: false; onRawData(bytes: Uint8Array): void },
  ): Promise<void>;
  close(): Promise<void>;
}

interface PgliteClass {
  readonly defaultStartParams: readonly string[];
  create(options: object): Promise<Pglite>;
}

type Imports = { env: Record<string, (...args: number[]) => number> };
type ModuleOptions = { instantiateWasm(imports: Imports, done: unknown): unknown };

const EXTENSIONS =
  'btree_gin btree_gist citext cube earthdistance fuzzystrmatch hstore intarray isn lo ltree pg_trgm pgcrypto seg spi tablefunc tcn unaccent uuid-ossp';

/** A statement that sleeps more often than this probably polls for the work of another session. */
const MAX_CALLS = 10_000;

/** Returns the error for something that only a real server can do. */
export const needsServer = (what: string): Error =>
  new Error(`${what}. Install PostgreSQL 14 or later, and postgres() uses it instead of PGlite`);

/** The error of one of the engine's own statements. */
export class SqlError extends Error {
  readonly fields: Fields;

  constructor(fields: Fields) {
    super(`PGlite: ${fields.M}`);
    this.fields = fields;
  }
}

/** Returns the argument of `orrery_call`, if the message is its notice. */
export function callOf(one: Buffer): string | undefined {
  const fields = typeOf(one) === 'N' ? fieldsOf(one) : undefined;
  return fields?.C === CALL_CODE ? fields.M : undefined;
}

const versionOf = (path: string): string =>
  (JSON.parse(readFileSync(new URL('../package.json', pathToFileURL(path)), 'utf8')) as { version: string }).version;

/** The engine depends on PGlite's internals. Prisma brings an older version, which a scenario can find before Orrery's. */
function supportedModule(found: string): string {
  const isSupported = (path: string): boolean => versionOf(path).startsWith('0.6.');
  if (isSupported(found)) return found;
  try {
    const own = createRequire(import.meta.url).resolve('@electric-sql/pglite');
    if (isSupported(own)) return own;
  } catch {
    // Only the scenario's folder has the package.
  }
  throw new Error(
    `PGlite ${versionOf(found)} is not supported. Install PostgreSQL, or run: npm install --save-dev @electric-sql/pglite@0.6`,
  );
}

export class Backend {
  /** The Parse messages of the statements that the backend has, by name. */
  readonly statements: Map<string, Buffer> = new Map();
  version = '';
  #pglite!: Pglite;
  #clock: Clock = { transaction: 0, statement: 0, now: 0 };
  #restore: (() => void) | undefined;
  #failure: Error | undefined;

  async start({ path: found, settings }: EngineConfig): Promise<void> {
    const path = supportedModule(found);
    this.version = versionOf(path);
    const { PGlite } = createRequire(path)(path) as { PGlite: PgliteClass };
    const bundles = EXTENSIONS.split(' ').map(
      (name) => [name, new URL(`${name}.tar.gz`, pathToFileURL(path))] as const,
    );
    const overrides = ['search_path="$user", public', 'allow_system_table_mods=off', 'shared_buffers=8MB'];
    this.#pglite = await PGlite.create({
      initDbStartParams: ['--wal-segsize=1'],
      startParams: [...PGlite.defaultStartParams, ...overrides.flatMap((setting) => ['-c', setting])],
      postgresqlconf: Object.entries({
        timezone: 'UTC',
        default_text_search_config: 'pg_catalog.english',
        ...settings,
      }).map(([name, value]) => `${name} = '${value.replaceAll(/['\\]/g, '$&$&')}'`),
      extensions: {
        ...Object.fromEntries(bundles.filter(([, url]) => existsSync(url))),
        orrery: { setup: (_: unknown, options: ModuleOptions) => ({ emscriptenOpts: this.#isolated(options) }) },
      },
    });
    const { Module } = this.#pglite;
    // ANALYZE and GiST use this generator, which the host has seeded.
    Module.HEAPU8.fill(0x5a, Module._pg_global_prng_state, Module._pg_global_prng_state + 16);
    this.setClock(this.#clock);
  }

  #isolated(options: ModuleOptions): ModuleOptions {
    const instantiateWasm = (imports: Imports, done: unknown): unknown => {
      const { env } = imports;
      const open = env._dlopen_js as (handle: number) => number;
      // No timer of the host may interrupt the backend.
      env._setitimer_js = Object.assign(() => 0, env._setitimer_js);
      // The dynamic linker has state outside the snapshot.
      env._dlopen_js = Object.assign((handle: number) => {
        if (this.#restore === undefined) return open(handle);
        this.#failure = needsServer('PGlite cannot load a library that a statement needs');
        return 0;
      }, open);
      return options.instantiateWasm(imports, done);
    };
    return { ...options, instantiateWasm };
  }

  /** Loads all libraries that are safe to load, because none can be loaded after the snapshot. */
  async loadLibraries(): Promise<void> {
    const folder = (await this.query("select setting from pg_config where name = 'PKGLIBDIR'"))[0]?.[0] ?? '';
    for (const file of this.#pglite.Module.FS.readdir(folder))
      if (file.endsWith('.so') && !/^(?:libpq|pgoutput|pgrepack)/.test(file))
        await this.query(`load '${folder}/${file}'`);
  }

  setClock(clock: Clock): void {
    this.#clock = clock;
    this.#pglite.Module.FS.writeFile(CLOCK_FILE, clockText(clock));
  }

  /** It changes when a transaction first writes. */
  get nextTransactionId(): bigint {
    return this.#pglite.Module._ReadNextFullTransactionId();
  }

  /** Runs complete messages, and returns the response. */
  async run(input: Uint8Array): Promise<Buffer[]> {
    const reader = new MessageReader();
    const output: Buffer[] = [];
    let calls = 0;
    const onRawData = (bytes: Uint8Array): void => {
      reader.push(Buffer.from(bytes));
      for (let one; (one = reader.next()) !== undefined;) {
        output.push(one);
        const call = callOf(one);
        if (call !== undefined) this.#called(call, ++calls);
        else if (typeOf(one) === 'E') this.#failed(fieldsOf(one));
      }
    };
    if (typeOf(input) === 'Q') this.statements.delete('');
    await this.#pglite.execProtocolRawStream(input, { syncToFs: false, onRawData });
    if ('QS'.includes(typeOf(input)) && !output.some((one) => typeOf(one) === 'Z'))
      this.#failure ??= needsServer('PGlite failed during a statement');
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
    return output;
  }

  /** The backend cannot be suspended, so it continues at once, with the time at which a sleep would have ended. */
  #called(call: string, count: number): void {
    const [verb, argument] = call.split(' ', 2);
    if (verb === 'gap') this.#failure = new Error(call.slice(4));
    else if (count > MAX_CALLS)
      this.#failure = needsServer(`A statement slept ${MAX_CALLS} times, and PGlite has one session`);
    else if (verb === 'sleep')
      this.setClock({ ...this.#clock, now: this.#clock.now + Math.max(0, Number(argument) * 1e6) });
    else if (verb !== 'settings' && verb !== 'space')
      this.#failure = needsServer('PGlite has one session, and cannot list or signal others');
    // A negative time makes orrery_call cancel the statement.
    if (this.#failure !== undefined) this.setClock({ ...this.#clock, now: -1 });
  }

  #failed({ V, M = '' }: Fields): void {
    if (V !== 'ERROR' || /^extension .* is not available/.test(M))
      this.#failure ??= needsServer(`PGlite reported: ${M}`);
  }

  /** Runs statements that no client sees, and returns all their rows. */
  async query(sql: string): Promise<(string | null)[][]> {
    const output = await this.run(message('Q', sql));
    const error = errorIn(output);
    if (error !== undefined) throw new SqlError(error);
    return textRows(output);
  }

  async snapshot(): Promise<void> {
    await this.query('deallocate all');
    await this.query('checkpoint');
    this.statements.clear();
    this.#restore = takeSnapshot(this.#pglite.Module);
  }

  reset(): void {
    this.#restore?.();
    this.statements.clear();
  }

  close(): Promise<void> {
    return this.#pglite.close();
  }
}
