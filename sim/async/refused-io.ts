/**
 * Refuses real I/O before it starts. Most of the replaced functions are native ones or methods of classes, so it does not matter
 * whether a library has saved or wrapped the public function.
 */
import type { Owner, Replacement } from '../world/host/functions.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import { currentLoop } from './current-loop.ts';
import { builtIn, isNodeFetch, nativeFunctions } from './host-process.ts';
import { PLATFORM_OBJECTS } from './platform-objects.ts';
import { isInMemory, watchedDatabase } from '../world/host/without-io.ts';

export const FILE = 'an access to a file';
export const SOCKET = 'a socket';
export const LOOKUP = 'a DNS lookup';
export const CHILD = 'a child process';
export const THREAD = 'a worker or a message port';

type IsAllowed = (args: unknown[], self: unknown, host: SimulatedHost) => boolean;

/** Jest transforms a module, and writes its cache, when a node first requires it. */
const isRunnersOwn = ({ stack = '' }: Error): boolean => /@jest[\\/]transform/.test(stack);

function refusing(what: string, isAllowed: IsAllowed = () => false, remedy?: string): Replacement {
  const refuse = (host: SimulatedHost, args: unknown[], self: unknown): void => {
    const loop = currentLoop();
    if (loop !== undefined && !isAllowed(args, self, host) && !isRunnersOwn(host.site()))
      throw loop.rejectIo(what, remedy);
  };
  return {
    call: (host, args, original, self) => (refuse(host, args, self), Reflect.apply(original, self, args)),
    create: (host, instance, args) => (refuse(host, args, undefined), instance()),
  };
}

/** Refuses a function that has no counterpart in a simulation. */
const unsupported = (name: string, remedy: string): Replacement => ({
  call(_host, args, original, self) {
    currentLoop()?.refuse(`${name} cannot be simulated: ${remedy}`);
    return Reflect.apply(original, self, args);
  },
});

/** A test runner's compiler waits for its thread in this way. */
const blockingWait: Replacement = {
  call(host, args, original, self) {
    const result: unknown = Reflect.apply(original, self, args);
    const text = 'Atomics.wait blocks for real time, while the virtual clock stands still: await a timer instead';
    if (result === 'timed-out' && currentLoop() !== undefined && !isRunnersOwn(host.site()))
      host.noteGap('host-time', 'Atomics.wait', text);
    return result;
  },
};

const all = (names: readonly string[], replacement: Replacement): Owner['replacements'] =>
  Object.fromEntries(names.map((name) => [name, replacement]));

const named = (prefix: string, names: readonly string[], isAllowed?: IsAllowed): Owner['replacements'] =>
  Object.fromEntries(names.map((name) => [name, refusing(`${prefix}${name}()`, isAllowed)]));

/** Refuses the methods of a native class whose names match. */
function methods(type: unknown, pattern: RegExp, replacement: Replacement): Owner {
  const root: object = (type as { prototype?: object } | undefined)?.prototype ?? {};
  const names = Object.getOwnPropertyNames(root).filter((name) => pattern.test(name));
  return { root, path: [], replacements: all(names, replacement) };
}

const isOutput = (descriptor: unknown): boolean => descriptor === 1 || descriptor === 2;

/** Node writes to the standard streams and to its own threads for the console, and to load a module. */
export const isStandardStream = ({ stack = '' }: Error): boolean =>
  /node:internal\/(bootstrap\/switches|console|worker\/io)/.test(stack);

/** The native functions that only read. A function that a later Node adds is refused. */
const READS = /^(access|close|exists|read|realpath|[fl]?stat|internalModule|legacyMain|getFormat)/;
const FILE_CHANGES = ['writeFile', 'appendFile', 'mkdir', 'mkdtemp', 'rename', 'copyFile', 'unlink', 'rm'];

function fileOwners(): Owner[] {
  const native = nativeFunctions('fs');
  const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC } = builtIn('node:fs').constants;
  const isRequest = (arg: unknown): boolean =>
    arg === native['kUsePromises'] || arg instanceof (native['FSReqCallback'] as new () => object);
  const isHarmless = (name: string, [first, flags]: unknown[]): boolean => {
    if (name === 'open' || name === 'readFileUtf8')
      return first !== 0 && (Number(flags) & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0;
    return name.startsWith('write') ? isOutput(first) : READS.test(name) && first !== 0;
  };
  const names = Object.keys(native).filter((name) => typeof native[name] === 'function');
  const functions = names
    .filter((name) => /^[a-z]/.test(name))
    .map((name) => [name, refusing(FILE, (args) => !args.some(isRequest) && isHarmless(name, args))]);
  const changes = FILE_CHANGES.map((name) => `${name}Sync`);
  return [
    { root: native, path: [], replacements: Object.fromEntries(functions) },
    ...names.map((name) =>
      methods(native[name], /^(run|start|close|readStart|writev|writeBuffer|write\w+String)$/, refusing(FILE)),
    ),
    methods(nativeFunctions('fs_event_wrap')['FSEvent'], /^start$/, refusing(FILE)),
    {
      path: ['node:fs'],
      replacements: {
        ...named('fs.', changes, ([file]) => isOutput(file)),
        ...named('fs.', ['openSync'], ([, flags]) => (flags ?? 'r') === 'r' || flags === 0),
        ...named('fs.', ['opendir', 'openAsBlob']),
      },
    },
  ];
}

const refusedFetch = refusing('fetch()');

const simulatedFetch: Replacement = {
  isOriginal: isNodeFetch,
  call(host, args, original, self) {
    const loop = currentLoop();
    if (loop === undefined) return Reflect.apply(original, self, args);
    return loop.web?.fetch(args, original, self) ?? refusedFetch.call(host, args, original, self);
  },
};

function networkOwners(): Owner[] {
  const socket = refusing(SOCKET);
  const onSocket = refusing(SOCKET, (_, self) => isOutput(Reflect.get(self as object, 'fd')));
  const dns = nativeFunctions('cares_wrap');
  const pipe = nativeFunctions('pipe_wrap')['Pipe'] as { prototype: object } | undefined;
  const stream = { prototype: pipe && (Object.getPrototypeOf(pipe.prototype) as object) };
  return [
    { path: [], replacements: { fetch: simulatedFetch } },
    {
      path: ['node:net', 'Socket', 'prototype'],
      replacements: all(['connect', '_writeGeneric', '_final'], onSocket),
    },
    { path: ['node:net', 'Server', 'prototype'], replacements: { listen: socket } },
    { path: ['node:dgram', 'Socket', 'prototype'], replacements: all(['bind', 'connect', 'send'], socket) },
    methods(stream, /^(writev|writeBuffer|write\w+String)$/, onSocket),
    { root: dns, path: [], replacements: all(['getaddrinfo', 'getnameinfo'], refusing(LOOKUP)) },
    methods(dns['ChannelWrap'], /^(query|getHost)/, refusing(LOOKUP)),
  ];
}

/** Libraries read the stream's properties, such as `isTTY`, without waiting for input. */
const standardInput: Replacement = {
  isGetter: true,
  call(_host, _, original, self) {
    const loop = currentLoop();
    if (loop === undefined) return original.call(self);
    return new (builtIn('node:stream').Readable)({ read: () => void loop.rejectIo('reading process.stdin') });
  },
};

function otherOwners(): Owner[] {
  const BroadcastChannel = refusing('a BroadcastChannel', undefined, 'send the message to each peer with node.send');
  const threads = { Worker: refusing('a Worker'), BroadcastChannel };
  const file = refusing('a SQLite file');
  const database: Replacement = {
    ...file,
    create: (host, instance, args) =>
      (isInMemory(args) ? watchedDatabase(instance()) : file.create?.(host, instance, args)) as object,
  };
  const chdir = unsupported('process.chdir', 'use absolute paths');
  const streaming = unsupported('streamed WebAssembly', 'pass the bytes to WebAssembly.instantiate');
  const capturing = unsupported('process.setUncaughtExceptionCaptureCallback', "use process.on('uncaughtException')");
  // Loading this module prints a warning.
  const hasSqlite = (Reflect.get(process, 'moduleLoadList') as string[] | undefined)?.includes('NativeModule sqlite');
  return [
    { path: ['node:child_process'], replacements: named('child_process.', ['execSync', 'execFileSync', 'spawnSync']) },
    {
      path: ['node:child_process', 'ChildProcess', 'prototype'],
      replacements: all(['spawn', 'kill'], refusing(CHILD)),
    },
    { root: nativeFunctions('spawn_sync'), path: [], replacements: { spawn: refusing(CHILD) } },
    { path: ['node:worker_threads'], replacements: threads },
    { path: [], replacements: { BroadcastChannel } },
    {
      path: ['node:process'],
      replacements: {
        ...named('process.', ['execve', 'loadEnvFile']),
        chdir,
        setUncaughtExceptionCaptureCallback: capturing,
      },
    },
    { path: ['process'], replacements: { chdir, stdin: standardInput } },
    {
      path: ['navigator', 'locks'],
      replacements: all(['request', 'query'], unsupported('navigator.locks', 'use a mutex within the node')),
    },
    { path: ['node:v8'], replacements: named('v8.', ['writeHeapSnapshot']) },
    {
      path: ['Atomics'],
      replacements: { wait: blockingWait, waitAsync: unsupported('Atomics.waitAsync', 'await a timer or a promise') },
    },
    { path: ['WebAssembly'], replacements: { compileStreaming: streaming, instantiateStreaming: streaming } },
    ...PLATFORM_OBJECTS,
    ...(hasSqlite === true ? [{ path: ['node:sqlite'], replacements: { DatabaseSync: database } }] : []),
  ];
}

export const refusedIo = (): Owner[] => [...fileOwners(), ...networkOwners(), ...otherOwners()];
