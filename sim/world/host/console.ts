/** The host's console, which writes to the output of a run. */
import { canonicalJson } from '../../base/values/json.ts';
import { isObject } from '../../base/objects.ts';
import type { Owner, Replacement } from './functions.ts';
import type { PrintedLine } from '../recording/output.ts';
import type { SimulatedHost } from './simulated-host.ts';
import type { Snapshots } from '../../base/values/snapshots.ts';
import { snapshotsOf } from '../guards/engine-objects.ts';

const MARKS = /%[sdifjoOc%]/g;

function primitiveText(value: unknown): string {
  if (typeof value === 'bigint') return `${value}n`;
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Converts a value for `%d`, `%i` or `%f`. */
function numberText(mark: string, value: unknown): string {
  if (typeof value === 'symbol') return 'NaN';
  if (mark === '%f') return primitiveText(Number.parseFloat(value as string));
  if (typeof value === 'bigint') return primitiveText(value);
  return primitiveText(mark === '%d' ? Number(value) : Number.parseInt(value as string));
}

/** Formats like `util.format`. Objects become JSON, which is the same on every host. */
function formatted(values: readonly unknown[], snapshots: Snapshots): string {
  const show = (value: unknown): string =>
    isObject(value) && !(value instanceof Error) ? canonicalJson(snapshots.take(value)) : primitiveText(value);
  const [first, ...rest] = values;
  if (typeof first !== 'string' || rest.length === 0) return values.map(show).join(' ');
  const head = first.replace(MARKS, (mark) => {
    if (mark === '%%') return '%';
    if (rest.length === 0) return mark;
    const value = rest.shift();
    if (mark === '%c') return '';
    if (isObject(value) || mark === '%s') return show(value);
    if (mark === '%j') return typeof value === 'bigint' ? show(value) : String(JSON.stringify(value));
    if (mark === '%o' || mark === '%O') return typeof value === 'string' ? `'${value}'` : show(value);
    return numberText(mark, value);
  });
  return [head, ...rest.map(show)].join(' ');
}

/** `build` and the checks of a world of the library's models print to the host's console. */
const isRedirected = ({ node, world }: SimulatedHost): boolean =>
  world.running && (node !== undefined || world.guards.hasCustomActors);

export function print({ node, world }: SimulatedHost, stream: PrintedLine['stream'], values: readonly unknown[]): void {
  const subject = node ?? world.nodes[0];
  if (world.isScreening || world.guards.isObserving || subject === undefined) return;
  if (node?.eventLoop?.process.hasExited === true) return;
  const text = formatted(values, snapshotsOf(subject));
  world.output.print({ at: world.now, node: node?.id ?? '(checks)', stream, text });
  if (node !== undefined) world.trace?.at('note', node, `${stream}: ${text}`, world.queue.currentCause);
}

/** `count` is the number of arguments that are printed. A stub gets the call, and the run's output has the line too. */
const printing = (stream: PrintedLine['stream'], count = Infinity): Replacement => ({
  call: (host, args, original, self) =>
    isRedirected(host) ? print(host, stream, args.slice(0, count)) : Reflect.apply(original, self, args),
  stubbed(host, args, stub, self) {
    const { substitutions } = host;
    const result = Reflect.apply(stub, self, args);
    if (host.substitutions === substitutions && isRedirected(host)) print(host, stream, args.slice(0, count));
    return result;
  },
});

export const CONSOLE: Owner = {
  path: ['console'],
  isNative: true,
  replacements: {
    log: printing('stdout'),
    info: printing('stdout'),
    debug: printing('stdout'),
    dir: printing('stdout', 1),
    warn: printing('stderr'),
    error: printing('stderr'),
  },
};
