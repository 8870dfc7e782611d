/** The parts of `process` that describe it: its active resources and its diagnostic report. */
import type * as Fs from 'node:fs';
import type * as Os from 'node:os';
import { sharedModule } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';
import { KERNEL, MEMORY } from '../../os/base/system.ts';
import { IMMEDIATE_REFS, type TimerCounts } from './timers-binding.ts';

/** Matches the classes of libuv's requests. Any other object that holds the event loop is a handle. */
const REQUEST = /Req|(Connect|Write|Shutdown|Send)Wrap$/;

interface OpenSockets {
  readonly open: ReadonlySet<{ hasRef?(): boolean }>;
}

function ownerOf(handle: object): object | undefined {
  const { symbols } = sharedModule('internal/async_hooks') as { symbols: { owner_symbol: symbol } };
  return (handle as Record<symbol, object | undefined>)[symbols.owner_symbol];
}

/** Returns the name that Node gives to the native class of a resource. */
function typeOf(resource: object): string {
  const { name } = resource.constructor;
  if (/^TCP$/i.test(name))
    return 'onconnection' in resource && resource.onconnection ? 'TCPServerWrap' : 'TCPSocketWrap';
  return /^(Pipe|UDP|FSEvent)$/i.test(name) ? `${name.replace('Udp', 'UDP')}Wrap` : name;
}

export function activeResources(thread: Thread): object {
  const timers = (): TimerCounts => thread.binding('timers') as TimerCounts;
  const holders = (): readonly object[] => [...thread.loop.activeHolders].filter((one) => one !== timers().timeoutInfo);
  const requests = (): readonly object[] => holders().filter((one) => REQUEST.test(one.constructor.name));
  // An open socket is listed even if it is not reading, and so does not hold the loop.
  const sockets = (): readonly object[] =>
    [...(thread.binding('orrery_sockets') as OpenSockets).open].filter((one) => one.hasRef?.());
  const handles = (): readonly object[] =>
    [...new Set([...holders(), ...sockets()])].filter((one) => !REQUEST.test(one.constructor.name));
  return {
    _getActiveRequests: requests,
    _getActiveHandles: () => handles().map((handle) => ownerOf(handle) ?? handle),
    getActiveResourcesInfo: () => [
      ...[...requests(), ...handles()].map(typeOf),
      ...Array<string>(timers().timeoutInfo[0] ?? 0).fill('Timeout'),
      ...Array<string>(timers().immediateInfo[IMMEDIATE_REFS] ?? 0).fill('Immediate'),
    ],
  };
}

/** Packages read the report mainly to find out which C library the machine has. */
function reportOf(thread: Thread, filename: string | null, error: Error): object {
  const process = thread.process as unknown as NodeJS.Process;
  const os = thread.library('os') as unknown as typeof Os;
  const [message, ...stack] = String(error.stack).split('\n');
  const now = thread.wallMs();
  return {
    header: {
      reportVersion: 3,
      event: 'JavaScript API',
      trigger: filename === null ? 'GetReport' : 'API',
      filename,
      dumpEventTime: new Date(now).toISOString(),
      dumpEventTimeStamp: String(now),
      processId: process.pid,
      cwd: process.cwd(),
      commandLine: ['node', ...process.argv.slice(1)],
      nodejsVersion: process.version,
      glibcVersionRuntime: '2.36',
      glibcVersionCompiler: '2.28',
      wordSize: 64,
      arch: process.arch,
      platform: process.platform,
      componentVersions: { ...process.versions },
      release: { ...process.release },
      osName: KERNEL.type,
      osRelease: KERNEL.release,
      osVersion: KERNEL.version,
      osMachine: KERNEL.machine,
      cpus: os.cpus().map(({ model, speed, times }) => ({ model, speed, ...times })),
      host: os.hostname(),
    },
    javascriptStack: {
      message,
      stack: stack.map((line) => line.trim()).filter((line) => line.includes(process.cwd())),
    },
    javascriptHeap: { totalMemory: MEMORY.heapTotal, usedMemory: MEMORY.heapUsed, memoryLimit: MEMORY.heapLimit },
    resourceUsage: { rss: MEMORY.rss, userCpuSeconds: 0, kernelCpuSeconds: 0 },
    nativeStack: [],
    libuv: [],
    workers: [],
    userLimits: {},
    sharedObjects: [],
    environmentVariables: { ...process.env },
  };
}

export function makeReport(thread: Thread): object {
  let written = 0;
  const report = {
    directory: '',
    filename: '',
    compact: false,
    excludeNetwork: false,
    signal: 'SIGUSR2',
    reportOnFatalError: false,
    reportOnSignal: false,
    reportOnUncaughtException: false,
    getReport: (error = new Error('JavaScript Callstack')) => reportOf(thread, null, error),
    writeReport(file?: string | Error, error = new Error('JavaScript Callstack')): string {
      const name = typeof file === 'string' ? file : report.filename || `report.${thread.owner.pid}.${++written}.json`;
      const content = reportOf(thread, name, typeof file === 'object' ? file : error);
      const text = `${JSON.stringify(content, null, report.compact ? 0 : 2)}\n`;
      const path = report.directory === '' ? name : `${report.directory}/${name}`;
      if (name === 'stdout' || name === 'stderr') thread.owner.write(name === 'stdout' ? 1 : 2, text);
      else (thread.library('fs') as unknown as typeof Fs).writeFileSync(path, text);
      return name;
    },
  };
  return report;
}
