/**
 * A simulated machine that runs an unmodified Node program.
 *
 * The simulation drives it. `boot`, `receive` and `wake` return when no immediate work is left, and `due` is the time
 * of the next wake-up.
 */
import { dirname, relative, sep } from 'node:path';
import { SimulationError } from '../../sim/index.ts';
import { makeConsole } from '../devices/console.ts';
import { makeCrypto } from '../devices/crypto.ts';
import { makeFiles, type Files, type Storage } from '../devices/disk.ts';
import { makeOs, makePerformance } from '../devices/os.ts';
import { makeOutput } from '../devices/output.ts';
import { makeProcess, type MachineProcess } from '../devices/process.ts';
import type { Recorder, Recording } from '../history/recorder.ts';
import { CommonJs } from '../modules/required-modules.ts';
import { setImporter } from '../modules/dynamic-import.ts';
import { EsModules } from '../modules/es-modules.ts';
import { isModule, lockFileAbove, sourceOf } from '../modules/source.ts';
import { namesBinding } from '../network/dns-binding.ts';
import type { Network } from '../network/network.ts';
import type { Segment } from '../network/segment.ts';
import { tcpBindings } from '../network/tcp-binding.ts';
import { Tcp } from '../network/tcp.ts';
import { Udp, udpBindings } from '../network/udp.ts';
import { httpBinding } from '../node/http-binding.ts';
import { makeLibrary, type Library } from '../node/library.ts';
import { timersBinding, type TimerCallbacks, type TimersBinding } from '../node/timers-binding.ts';
import { zlibBinding } from '../node/zlib-binding.ts';
import { adoptGlobals } from '../realm/globals.ts';
import { drainer, sharedModule, turn, type RealmMachine } from '../realm/turn.ts';
import { makeBuiltins } from './builtins.ts';
import { EventLoop } from '../realm/event-loop.ts';
import type { Addresses, Host, OutputStream } from './host.ts';
import { refusal } from './unsupported.ts';

export interface Program {
  /** The absolute path of the entry file. */
  readonly main: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The folder of the program's package. */
  readonly root: string;
  /** The folder to which the file names in repros are relative. */
  readonly seenFrom: string;
  /** The recorders that turn the program's calls into the history. */
  readonly records: readonly Recording[];
}

export interface Surroundings {
  readonly addresses: Addresses;
  readonly storage: Storage;
  readonly recorder: Recorder;
}

/** `process.exit` throws this to stop the code that follows it. */
const EXIT = Symbol('the program has ended');
/** A program that reads the clock this often in one callback is considered to be busy-waiting. */
const MOST_LOOKS = 1_000_000;
/** Matches the stack frames of the simulator itself. */
const OWN_FRAME = new RegExp(`^\\s+at .*${dirname(import.meta.url).replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}`);
const FNV_PRIME = 0x01000193;

const FROM_TIMERS = [
  ...['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'setImmediate', 'clearImmediate'],
];
const FROM_FETCH = [
  ...['fetch', 'Headers', 'Request', 'Response', 'FormData', 'WebSocket', 'MessageEvent', 'CloseEvent', 'EventSource'],
];

export class Machine implements RealmMachine, Network {
  readonly globals: Record<string, unknown> = {};
  hasLoaded = false;
  readonly loop: EventLoop;
  readonly address: string;
  readonly tcp: Tcp;
  readonly files: Files;
  /** Absent while the program runs. */
  exitCode: number | undefined;
  /** The last unindented line on stderr: usually the message of an error, without its stack trace. */
  lastError: string | undefined;
  /** Whether the main module is an ES module that is still being evaluated, such as during a top-level `await`. */
  isEvaluating = false;
  /** A hash of everything that the program has sent, read and printed. */
  digest = 0;
  private readonly host: Host;
  private readonly recorder: Recorder;
  private readonly program: Program;
  private readonly addresses: Addresses;
  private readonly udp: Udp;
  private readonly stdout = makeOutput(1, (line) => this.print(line, 'stdout'));
  private readonly stderr = makeOutput(2, (line) => this.print(line, 'stderr'));
  private readonly process: MachineProcess;
  private readonly library: Library;
  private readonly timers: TimersBinding;
  private readonly builtin: (request: string) => unknown;
  private looks = 0;
  /** An error that ends the whole run, even if the program catches it. */
  private broken: SimulationError | undefined;

  constructor(host: Host, program: Program, { addresses, storage, recorder }: Surroundings) {
    this.host = host;
    this.recorder = recorder;
    this.program = program;
    this.addresses = addresses;
    this.address = addresses[host.name] as string;
    this.loop = new EventLoop(host.name, () => host.monotonic());
    this.tcp = new Tcp(this);
    this.udp = new Udp(this);
    this.timers = timersBinding(this.loop);
    this.process = this.makeProcess();
    this.globals['process'] = this.process;
    this.files = makeFiles({ storage, process: this.process, root: program.root });
    this.builtin = makeBuiltins(this.ownModules(), () => this.library);
    this.library = makeLibrary({
      process: this.process,
      bindings: {
        ...tcpBindings(this, this.tcp),
        ...udpBindings(this.udp),
        cares_wrap: namesBinding(this),
        timers: this.timers.binding,
        zlib: zlibBinding(this.loop),
        http_parser: httpBinding(this.loop),
      },
      own: this.builtin,
      refusal,
    });
  }

  // Called by the simulation.

  boot(): void {
    this.turn(() => {
      this.makeGlobals();
      this.start();
    });
    this.loop.isBeforePoll = false;
    this.wake();
  }

  receive(segment: Segment): void {
    // The kernel still responds after the program has exited.
    if (this.exitCode !== undefined) return this.tcp.receive(segment);
    this.turn(() => (segment.kind === 'datagram' ? this.udp : this.tcp).receive(segment));
    this.wake();
  }

  /** Runs the tasks that are due. */
  wake(): void {
    this.loop.run((act) => this.turn(act));
  }

  get due(): number | undefined {
    return this.loop.due;
  }

  /** The code that Node would exit with now: the program has set `process.exitCode`, and has no timer, port or connection left. */
  get idleExitCode(): number | undefined {
    const { exitCode } = this.process;
    if (!exitCode || this.due !== undefined) return undefined;
    return [...this.tcp.ports, ...this.tcp.connections].length === 0 ? exitCode : undefined;
  }

  turn(act: () => void): void {
    if (this.exitCode !== undefined) return;
    this.looks = 0;
    turn(this, act, adoptGlobals);
    if (this.broken !== undefined) throw this.broken;
    if (this.exitCode === undefined) this.tcp.settle();
  }

  // Called by the realm.

  wallMs(): number {
    return Math.floor(this.looked(this.host.wall()) / 1_000);
  }

  random(): number {
    return this.host.random();
  }

  uncaught(error: unknown): void {
    if (error === EXIT || this.exitCode !== undefined) return;
    // These errors belong to the simulation: an operation that shrinking has removed, or a mistake in the scenario.
    if (isWithheld(error)) return;
    if (error instanceof SimulationError) {
      this.broken ??= error;
      return;
    }
    if (this.process.listenerCount('uncaughtException') > 0)
      this.turnWithin(() => this.process.emit('uncaughtException', error, 'uncaughtException'));
    else this.end(1, `Uncaught ${textOf(error)}`);
  }

  rejected(reason: unknown, promise: Promise<unknown>): void {
    if (this.exitCode !== undefined || isWithheld(reason)) return;
    if (this.process.listenerCount('unhandledRejection') > 0) this.process.emit('unhandledRejection', reason, promise);
    else this.uncaught(reason);
  }

  // Called by sockets.

  route(address: string): string | undefined {
    if (/^(127\.|0\.0\.0\.0$|::1?$)/.test(address)) return this.address;
    return this.nameOf(address) === undefined ? undefined : address;
  }

  lookUp(name: string): string | undefined {
    return name === 'localhost' ? '127.0.0.1' : this.addresses[name];
  }

  nameOf(address: string): string | undefined {
    return Object.keys(this.addresses).find((name) => this.addresses[name] === address);
  }

  get others(): readonly string[] {
    return Object.values(this.addresses).filter((address) => address !== this.address);
  }

  transmit(peer: string, segment: Segment): void {
    if (this.exitCode !== undefined && segment.kind !== 'reset') return;
    this.fold(`${peer} ${segment.kind} ${segment.from} ${segment.to} ${segment.seq} ${segment.ack} `);
    this.fold(segment.data ?? '');
    this.host.send(peer, segment);
  }

  heard(text: string): void {
    this.fold(text);
  }

  refusal(what: string, instead: string): Error {
    return refusal(what, instead);
  }

  // The program's environment.

  private makeProcess(): MachineProcess {
    const { args, env, cwd, main } = this.program;
    return makeProcess({
      ...{ env, cwd, refusal },
      argv: [process.execPath, main, ...args],
      stdout: this.stdout,
      stderr: this.stderr,
      monotonic: () => this.looked(this.host.monotonic()),
      exit: (code) => {
        this.end(code);
        throw EXIT;
      },
      warn: (text) => this.print(text, 'stderr'),
      builtin: (id) => this.builtin(id),
    });
  }

  private ownModules(): Readonly<Record<string, () => unknown>> {
    const { loop, host, address } = this;
    return {
      process: () => this.process,
      console: () => this.globals['console'],
      crypto: () => makeCrypto({ loop, random: () => host.random(), refusal }),
      fs: () => this.files.fs,
      'fs/promises': () => this.files.fs.promises,
      os: () => makeOs({ name: host.name, address, monotonic: () => host.monotonic() }),
      perf_hooks: () => ({ ...(sharedModule('node:perf_hooks') as object), performance: this.globals['performance'] }),
      module: () =>
        Object.assign(Object.create(sharedModule('node:module') as object) as object, {
          createRequire: (from: string | URL) => this.commonJs?.createRequire(from),
        }),
    };
  }

  private makeGlobals(): void {
    const { globals, library } = this;
    const { getTimerCallbacks } = library('internal/timers') as {
      readonly getTimerCallbacks: (runNextTicks: unknown) => TimerCallbacks;
    };
    this.timers.start(getTimerCallbacks(drainer()));
    for (const name of FROM_TIMERS) globals[name] = library('timers')[name];
    for (const name of ['AbortController', 'AbortSignal']) globals[name] = library('internal/abort_controller')[name];
    const now = (): number => this.looked(this.host.monotonic()) / 1_000;
    globals['performance'] = makePerformance(now, this.host.wall() / 1_000);
    globals['console'] = makeConsole(this.stdout, this.stderr, now);
    globals['crypto'] = (this.builtin('crypto') as { readonly webcrypto: object }).webcrypto;
    const [major] = process.versions.node.split('.');
    globals['navigator'] = {
      hardwareConcurrency: 1,
      userAgent: `Node.js/${major}`,
      platform: 'linux',
      language: 'en-US',
    };
    // fetch is loaded on first use, because that takes as long as loading everything else.
    for (const name of FROM_FETCH)
      Object.defineProperty(globals, name, {
        configurable: true,
        get: () => library('internal/deps/undici/undici')[name],
        set: (value: unknown) => Object.defineProperty(globals, name, { value, writable: true, configurable: true }),
      });
  }

  private commonJs: CommonJs | undefined;

  private start(): void {
    const loading = {
      builtin: this.builtin,
      refusal,
      loading: (file?: string) => {
        this.hasLoaded = true;
        if (file !== undefined) this.usesFile(file);
      },
      loaded: (file: string, exports: unknown) => {
        for (const recording of this.program.records) recording.module?.(file, exports, this.recorder);
      },
    };
    const modules = new EsModules(loading);
    const commonJs = new CommonJs(loading, (file) => modules.require(file));
    modules.commonJs = this.commonJs = commonJs;
    setImporter(this, (specifier, from) => modules.import(specifier, from));
    const { main, records, root } = this.program;
    this.host.uses('Node', process.versions.node);
    const lock = lockFileAbove(root);
    if (lock !== undefined) this.usesFile(lock);
    for (const recording of records) {
      recording.http?.(this.library('http') as Record<string, unknown>, this.recorder);
      if (recording.fetch !== undefined) this.globals['fetch'] = this.recordedFetch(recording.fetch);
    }
    // The import starts in a promise job, as in Node, so the program's process.nextTick callbacks run after its first
    // promises.
    this.isEvaluating = isModule(main);
    if (this.isEvaluating)
      void Promise.resolve()
        .then(() => modules.import(main, 'file:///'))
        .then(() => (this.isEvaluating = false));
    else commonJs.load(main);
  }

  /** Records a source file as a dependency of the run. The lock file stands for the files of packages. */
  private usesFile(file: string): void {
    if (file.includes(`${sep}node_modules${sep}`)) return;
    const name = relative(this.program.seenFrom, file).split(sep).join('/');
    this.host.uses(name, sourceOf(file).digest);
  }

  /** Returns a recording fetch that loads Node's implementation on first use. */
  private recordedFetch(watch: NonNullable<Recording['fetch']>): typeof fetch {
    const given = Object.getOwnPropertyDescriptor(this.globals, 'fetch') as PropertyDescriptor;
    let own: typeof fetch | undefined;
    return (...args) => (own ??= watch((given.get?.() ?? given.value) as typeof fetch, this.recorder))(...args);
  }

  /** Counts reads of the clock. Time does not advance within a callback, so a busy-wait would never end. */
  private looked(time: number): number {
    if (++this.looks <= MOST_LOOKS) return time;
    const what = `${this.host.name} busy-waits on its clock, but virtual time does not advance within a callback`;
    this.broken = new SimulationError('programs', `${what}: wait with a timer instead`);
    throw this.broken;
  }

  private print(line: string, stream: OutputStream): void {
    if (this.exitCode !== undefined || OWN_FRAME.test(line)) return;
    // Paths are made relative, so that output does not depend on the program's location.
    const text = line.replaceAll(`file://${this.program.root}/`, './').replaceAll(`${this.program.root}/`, './');
    if (stream === 'stderr' && /^[^\s}\]]/.test(text)) this.lastError = text;
    this.fold(text);
    this.host.print(text, stream);
  }

  private fold(text: string): void {
    let { digest } = this;
    for (let i = 0; i < text.length; i++) digest = Math.imul(digest ^ text.charCodeAt(i), FNV_PRIME);
    this.digest = digest;
  }

  // Exit handling.

  private turnWithin(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (error !== EXIT) this.end(7, `Uncaught ${textOf(error)}`);
    }
  }

  private end(code: number, why?: string): void {
    if (this.exitCode !== undefined) return;
    if (why !== undefined) for (const line of why.split('\n')) this.print(line, 'stderr');
    this.turnWithin(() => this.process.emit('exit', code));
    this.stdout.finishLine();
    this.stderr.finishLine();
    this.exitCode = code;
    this.tcp.closeAll();
    this.loop.clear();
    this.host.exited(code);
  }
}

/** Whether the simulation threw this error because shrinking has removed the operation. */
export const isWithheld = (error: unknown): boolean =>
  (error as { readonly constructor?: { readonly name?: string } } | undefined)?.constructor?.name ===
  'OperationWithheld';

const textOf = (error: unknown): string => (error instanceof Error ? (error.stack ?? error.message) : String(error));
