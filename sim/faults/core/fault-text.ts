/** Formats a fault as a one-line description. */
import { unreachable } from '../../base/assert.ts';
import { durationText } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import type { Fault, FaultOf } from './fault.ts';
import { distributionJson, shiftText } from './fault-json.ts';

/** A list of more than MOST nodes is abbreviated to its FIRST few. */
const MOST = 8;
const FIRST = 4;

/** Creates formatters for the nodes that a fault affects. Lists longer than `most` are abbreviated. */
function namesOf(most: number) {
  const listed = (all: readonly string[], between: string): string =>
    all.length <= most ? all.join(between) : `${all.slice(0, FIRST).join(between)} and ${all.length - FIRST} more`;
  const set = (names: readonly string[]): string => `{${listed(names, ',')}}`;
  const some = (names: '*' | readonly string[]): string =>
    names === '*' ? 'all' : names.length === 1 ? (names[0] as string) : set(names);
  return {
    set,
    some,
    way: (fault: { from?: '*' | readonly string[] | undefined; to?: '*' | readonly string[] | undefined }): string =>
      `${some(fault.from ?? '*')} → ${some(fault.to ?? '*')}`,
    sides: (groups: readonly (readonly string[])[]): string =>
      groups.map((group) => (group[0] === '*' ? 'the rest' : set(group))).join(' | '),
    pairs: (pairs: readonly (readonly [string, string])[]): string =>
      listed(
        pairs.map(([a, b]) => `${a} ↮ ${b}`),
        ', ',
      ),
  };
}
type Names = ReturnType<typeof namesOf>;
const SHORT = namesOf(MOST);
const WHOLE = namesOf(Infinity);

const percent = (share: number): string => `${Number((share * 100).toPrecision(4))} %`;
const times = (factor: number): string => `×${factor}`;
const ifTimes = (factor: number | undefined): string | undefined => (factor === undefined ? undefined : times(factor));

function law(spec: DistributionSpec): string {
  if (spec.kind === 'constant') return durationText(spec.value as number);
  if (spec.kind === 'mixture') return `mixture of ${spec.parts.length}`;
  if (spec.kind === 'empirical') return 'measured';
  const fields = Object.entries(distributionJson(spec)).filter(([key]) => key !== 'kind');
  if (spec.kind === 'shifted')
    return `${shiftText(spec.by as number)} + ${typeof spec.of === 'object' ? law(spec.of) : spec.of}`;
  return `${spec.kind}(${fields.map(([key, value]) => `${key} ${String(value)}`).join(', ')})`;
}

const both = (...parts: (string | undefined)[]): string => parts.filter((part) => part !== undefined).join(', ');
const sign = (by: number): string => (by > 0 ? `+${shiftText(by)}` : shiftText(by));
const reads = { wall: 'wall clock', monotonic: 'monotonic clock', both: 'clocks' } as const;

/**
 * Describes a fault without its timing: `partition {n1,n2} | {n3,n4,n5}` or `wall clock of n1 steps +250ms`. Long lists
 * of nodes are abbreviated.
 */
export const faultText = (fault: Fault): string => textOf(fault, SHORT);

/** Describes a fault like `faultText`, without abbreviating lists of nodes. */
export const wholeFaultText = (fault: Fault): string => textOf(fault, WHOLE);

function textOf(fault: Fault, names: Names): string {
  const { some, way, sides, pairs } = names;
  switch (fault.kind) {
    case 'crash':
      return fault.for !== undefined && fault.restart === false
        ? `crash ${fault.node}, no restart`
        : `crash ${fault.node}`;
    case 'restart':
    case 'pause':
    case 'stall':
    case 'wipe':
    case 'destroy':
    case 'isolate':
      return `${fault.kind} ${fault.node}`;
    case 'crash-loop':
      return `crash ${fault.node} every ${durationText(fault.every)}, down ${durationText(fault.down)}`;
    case 'slow':
      return `slow ${fault.node} ${both(ifTimes(fault.factor), fault.delay && `+${law(fault.delay)} per message`)}`;
    case 'partition':
      return `partition ${sides(fault.groups)}`;
    case 'flapping':
      return `flapping ${sides(fault.groups)}, down ${durationText(fault.down)}, up ${durationText(fault.up)}`;
    case 'partition-one-way':
      return `partition one way ${way(fault)}`;
    case 'partition-partial':
      return `partition ${pairs(fault.pairs)}`;
    case 'clog':
      return fault.nodes === undefined ? `clog ${way(fault)}` : `clog ${some(fault.nodes)}`;
    case 'connection-reset':
      return `reset connections ${some(fault.from)} ↔ ${some(fault.to)}`;
    case 'connection-close':
      return `close one connection ${way(fault)}`;
    case 'split-writes':
      return `${fault.reset === true ? 'reset inside a write' : 'split writes'} ${way(fault)}`;
    case 'link-delay':
      return `delay ${fault.messages ? `${countText(fault.messages)} ` : ''}${way(fault)} ${both(ifTimes(fault.factor), fault.extra && `+${law(fault.extra)}`)}`;
    case 'jitter':
      return `jitter ${way(fault)} +${law(fault.extra)}`;
    case 'loss':
    case 'duplicate':
      return `${fault.kind} ${way(fault)} ${shareText(fault)}`;
    case 'reorder':
      return `reorder ${way(fault)} ${shareText(fault)} within ${durationText(fault.window)}`;
    case 'bandwidth':
      return `bandwidth ${way(fault)} ${fault.bytesPerSecond} B/s`;
    case 'node-bandwidth':
      return `bandwidth of ${fault.node} ${fault.bytesPerSecond} B/s`;
    default:
      return localText(fault, names);
  }
}

type Local = Exclude<
  Fault,
  | {
      kind:
        | 'crash'
        | 'restart'
        | 'pause'
        | 'stall'
        | 'wipe'
        | 'destroy'
        | 'isolate'
        | 'crash-loop'
        | 'slow'
        | 'partition'
        | 'flapping'
        | 'clog';
    }
  | LinkFault
>;
type LinkFault = {
  kind:
    | 'partition-one-way'
    | 'partition-partial'
    | 'connection-reset'
    | 'connection-close'
    | 'split-writes'
    | 'node-bandwidth'
    | 'link-delay'
    | 'jitter'
    | 'loss'
    | 'duplicate'
    | 'reorder'
    | 'bandwidth';
};

const countText = ({ length }: readonly unknown[]): string => `${length} message${length === 1 ? '' : 's'}`;

function shareText({ probability, messages }: FaultOf<'loss' | 'duplicate' | 'reorder'>): string {
  if (messages === undefined) return percent(probability);
  return `${probability === 1 ? '' : `${percent(probability)} `}of ${countText(messages)}`;
}

/** Describes process, clock, disk, multi-node, load and release faults. */
function localText(fault: Local, { set, some }: Names): string {
  switch (fault.kind) {
    case 'failover':
      return `failover of ${fault.node} (${fault.mode} the primary)`;
    case 'kill':
      return `SIGKILL to ${fault.node}`;
    case 'terminate':
      return `SIGTERM to ${fault.node}, grace ${durationText(fault.grace)}`;
    case 'rolling-restart': {
      const apart = fault.nodes.length > 1 ? ` ${durationText(fault.stagger)} apart` : '';
      return `rolling restart of ${some(fault.nodes)}${apart}, grace ${durationText(fault.grace)}`;
    }
    case 'clock-offset':
      return `wall clock of ${fault.node} off by ${sign(fault.by)}`;
    case 'clock-step':
      return `wall clock of ${fault.node} steps ${sign(fault.by)}`;
    case 'clock-drift':
      return `clock of ${fault.node} ×${Number((1 + fault.ppm / 1_000_000).toFixed(6))}`;
    case 'clock-freeze':
      return `${reads[fault.clock]} of ${fault.node} frozen`;
    case 'ntp-loss':
      return `no NTP for ${fault.node}`;
    case 'disk-slow':
      return `disk of ${fault.node} slow ${times(fault.factor)}`;
    case 'disk-full':
      return `disk of ${fault.node} full`;
    case 'fsync-fail':
      return `fsync of ${fault.node} fails`;
    case 'lost-writes':
      return `disk of ${fault.node} loses writes`;
    case 'torn-write':
      return `next crash of ${fault.node} tears a write`;
    case 'bit-rot':
      return `bit rot on ${fault.node} ${percent(fault.probability)}`;
    case 'zone-outage':
      return `${fault.mode} zone ${fault.region === undefined ? '' : `${fault.region}/`}${fault.zone}`;
    case 'region-outage':
      return `${fault.mode} region ${fault.region}`;
    case 'correlated':
      return `${fault.mode} ${set(fault.nodes)}${fault.stagger === 0 ? ' together' : ` ${durationText(fault.stagger)} apart`}`;
    case 'noisy-neighbour':
      return `noisy neighbour of ${some(fault.nodes)} ${times(fault.factor)}, busy ${durationText(fault.busy)}, quiet ${durationText(fault.quiet)}`;
    case 'breakdowns':
      return `breakdowns of ${some(fault.nodes)}${fault.together ? ' together' : ''}, MTBF ${durationText(fault.mtbf)}, MTTR ${durationText(fault.mttr)}`;
    case 'traffic-spike':
      return `traffic of ${some(fault.nodes)} ${times(fault.factor)}`;
    case 'hot-key':
      return `hot key ${fault.key}: ${percent(fault.share)} of ${some(fault.nodes)}`;
    case 'bad-version': {
      const what = fault.version === undefined ? 'bad version' : `bad version ${fault.version}`;
      const dies = fault.diesAfter && `dies after ${durationText(fault.diesAfter)}`;
      const errors = fault.errors === undefined ? undefined : `${percent(fault.errors)} errors`;
      const apart = fault.stagger === 0 ? undefined : `${durationText(fault.stagger)} apart`;
      return `${what} on ${some(fault.nodes)} ${both(errors, ifTimes(fault.factor), dies, apart)}`;
    }
    case 'fault-point':
      return `fault point ${fault.point} of ${fault.node} ${percent(fault.probability)}`;
    case 'brown-out': {
      const when = fault.afterEffect === true ? ' fail after taking effect' : '';
      return `brown-out of ${fault.node} ${both(percent(fault.probability) + when, ifTimes(fault.factor))}`;
    }
    default:
      return unreachable(fault);
  }
}
