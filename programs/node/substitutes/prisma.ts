/**
 * Replaces the native query engine of Prisma 5 and 6 with its WebAssembly build, which @prisma/client ships for edge
 * runtimes. That build has no database driver, so the project must install @prisma/adapter-pg.
 */
import type { EventEmitter } from 'node:events';
import type * as Fs from 'node:fs';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';

interface EngineConfig {
  readonly clientVersion: string;
  readonly activeProvider: string;
  readonly overrideDatasources: Readonly<Record<string, { readonly url?: string }>>;
  readonly inlineDatasources: Readonly<Record<string, { readonly url: { value: string | null; fromEnvVar: string } }>>;
  adapter?: unknown;
  engineWasm?: object;
}

interface Adapter {
  connect(): Promise<{ readonly client: EventEmitter }>;
}

/** Before Prisma 6.6, an adapter takes a pool, and the client wraps it with such a function. */
type Bind = (adapter: Adapter) => unknown;

const ADAPTER = '@prisma/adapter-pg';
const ENGINE = '@prisma/client/runtime/query_engine_bg.postgresql';

function find(require: NodeJS.Require, request: string): string | undefined {
  try {
    return require.resolve(request);
  } catch {
    return undefined;
  }
}

/** The native engine survives a broken connection, whereas pg's unhandled `error` events would end the program. */
const surviving = (pool: EventEmitter): EventEmitter =>
  pool.on('error', () => {}).on('connect', (client: EventEmitter) => client.on('error', () => {}));

function urlOf(thread: Thread, { inlineDatasources, overrideDatasources }: EngineConfig): URL {
  const { value, fromEnvVar = '' } = Object.values(inlineDatasources)[0]?.url ?? {};
  const url = Object.values(overrideDatasources)[0]?.url ?? value ?? thread.process.env[fromEnvVar];
  if (url === undefined) throw new Error(`Environment variable not found: ${fromEnvVar}.`);
  return new URL(url);
}

function adapterFor({ href, searchParams }: URL, require: NodeJS.Require, bind: Bind | undefined): unknown {
  const { PrismaPg } = require(ADAPTER) as { PrismaPg: new (pool: object, options: object) => Adapter };
  const schema = searchParams.get('schema') ?? 'public';
  const settings = {
    connectionString: href.replace(/\?.*/, ''),
    options: `${schema === 'public' ? '' : `-c search_path="${schema}"`} ${searchParams.get('options') ?? ''}`.trim(),
    max: Number(searchParams.get('connection_limit') ?? 10),
    connectionTimeoutMillis: 1000 * Number(searchParams.get('pool_timeout') ?? 10),
    query_timeout: 1000 * Number(searchParams.get('socket_timeout') ?? 0),
    allowExitOnIdle: true,
  };
  if (bind !== undefined) {
    const pg = require.resolve('pg', { paths: [require.resolve(ADAPTER)] });
    const { Pool } = require(pg) as { Pool: new (settings: object) => EventEmitter };
    return bind(new PrismaPg(surviving(new Pool(settings)), { schema }));
  }
  const adapter = new PrismaPg(settings, { schema });
  const connect = adapter.connect.bind(adapter);
  adapter.connect = async () => {
    const connected = await connect();
    surviving(connected.client);
    return connected;
  };
  return adapter;
}

/** Returns the function that completes the configuration of each engine. */
export const prismaEngine =
  (thread: Thread) =>
  (config: EngineConfig, require: NodeJS.Require, bind?: Bind): void => {
    if (config.engineWasm !== undefined || config.activeProvider !== 'postgresql') return;
    const file = find(require, `${ENGINE}.wasm`) ?? find(require, `${ENGINE}.wasm-base64.js`);
    if (file === undefined) return;
    if (config.adapter === undefined && find(require, ADAPTER) === undefined) {
      const install = `run "npm install --save-dev ${ADAPTER}@${config.clientVersion}", so that Orrery can use the WebAssembly engine`;
      throw refusal(
        "Prisma's native query engine",
        `${install}, or generate the client with engineType = "client" and that adapter`,
        [],
      );
    }
    const bytes = (): Uint8Array =>
      file.endsWith('.wasm')
        ? (thread.library('fs') as unknown as typeof Fs).readFileSync(file)
        : Buffer.from((require(file) as { wasm: string }).wasm, 'base64');
    config.adapter ??= adapterFor(urlOf(thread, config), require, bind);
    config.engineWasm = {
      getRuntime: (): unknown => require(`${ENGINE}.js`),
      getQueryEngineWasmModule: () => compile(bytes()),
    };
    thread.machine.substituted(
      `@prisma/client runs on a substitute: its WebAssembly engine with ${ADAPTER}, whose connection errors differ from the native engine's`,
    );
  };

/** Keeping the last module alive lets V8 reuse its machine code in later runs. */
const compiled: object[] = [];

const compile = (bytes: Uint8Array): object =>
  (compiled[0] = new (
    globalThis as unknown as { WebAssembly: { Module: new (bytes: Uint8Array) => object } }
  ).WebAssembly.Module(bytes));

/** Calls `self` before the engine chooses its loader, and skips the search for a binary, which starts child processes. */
export function rewritePrisma(text: string, self: string): string {
  const bind = /\?\.adapter\)\{[\w$]+=([\w$]+)\(|\?\.adapter\?([\w$]+)\(/.exec(text)?.slice(1).join('');
  return text
    .replace(
      /this\.libraryLoader=[\w$?]+,([\w$]+)\.engineWasm!==/,
      (code, config) => `${self}(${config},require,${bind}),${code}`,
    )
    .replace(
      '=await this.getCurrentBinaryTarget()',
      '=this.config.engineWasm?"native":await this.getCurrentBinaryTarget()',
    );
}
