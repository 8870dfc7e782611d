/** The fault types of a YAML design and their fields. They have the same names as the faults of the engine. */
import type { FaultDesign } from '../core/design.ts';
import { field, type Field } from '../core/field.ts';
import { ABSENT, DISABLED, FOREVER, forever, never, none, unlimited } from '../core/special-values.ts';
import { term, type Term } from '../core/terms.ts';
import {
  anyNumber,
  anyText,
  bytesPerSecond,
  distribution,
  duration,
  factor,
  oneOf,
  percent,
  period,
  signedDuration,
  slowdown,
  yesOrNo,
} from '../core/value-types.ts';
import { required } from '../framework/actions.ts';
import { faultId, step } from './fault-step.ts';
import { targetType, type FaultTarget } from './fault-target.ts';

export interface FaultType extends Term {
  /** The name of the fault in the engine, with dashes instead of spaces. */
  readonly kind: string;
  readonly description: string;
  readonly target: FaultTarget;
  /** The fields besides the target and the timing. */
  readonly fields: readonly Field[];
  /** The fault has no duration. */
  readonly isInstant?: true;
}

function fault(
  [name = '', ...synonyms]: readonly string[],
  target: FaultTarget,
  description: string,
  ...fields: readonly Field[]
): FaultType {
  return { ...term(name, { synonyms }), kind: name.replaceAll(' ', '-'), description, target, fields };
}

const instant = (type: FaultType): FaultType => ({ ...type, isInstant: true });

const probability = (description: string): Field => required('probability', percent, description);
const bandwidth = (description: string): Field =>
  required('bytes per second', bytesPerSecond, description, {
    synonyms: ['rate'],
    keywords: { off: DISABLED, ...unlimited(DISABLED) },
  });

const PER_MESSAGE = probability('The probability for each message.');
const STAGGER = field('stagger', duration, 'The delay from one node to the next.', { absent: '0' });

export const FAULT_TYPES: readonly FaultType[] = [
  fault(
    ['crash'],
    'nodes',
    'The machine loses power. Its disk keeps what was synced, and its peers hear nothing until it has booted again.',
  ),
  fault(
    ['kill'],
    'nodes',
    'The process gets SIGKILL. Unsynced writes survive in the page cache, and peers notice at once.',
  ),
  instant(fault(['restart', 'reboot'], 'nodes', 'The machine crashes and starts again immediately.')),
  fault(['wipe'], 'nodes', 'The machine crashes and restarts with an empty disk.'),
  fault(
    ['crash loop'],
    'nodes',
    'The process crashes repeatedly, and peers notice at once.',
    required('every', period, 'The time from one crash to the next.'),
    required('down', period, 'The downtime after each crash.'),
  ),
  fault(['pause', 'gc pause'], 'nodes', 'The process is suspended. Its messages and timers wait.'),
  fault(['stall'], 'nodes', 'The process is suspended just before it sends its next message.'),
  fault(
    ['slow', 'latency'],
    'nodes',
    'The node responds more slowly.',
    required(
      'by',
      slowdown,
      'A factor for its `service time` and `latency`, or a delay for the messages that it receives.',
    ),
  ),
  instant(fault(['destroy'], 'nodes', 'The node and its disk are lost permanently.')),
  fault(['partition', 'network partition'], 'sides', 'All messages between the sides are lost.'),
  fault(['partition one way', 'asymmetric partition'], 'link', 'All messages in one direction are lost.'),
  fault(['partition partial', 'partial partition'], 'pairs', 'All messages between the nodes of each pair are lost.'),
  fault(
    ['flapping'],
    'sides',
    'A partition appears and heals repeatedly.',
    required('up', period, 'The time for which the sides are connected in each cycle.'),
    required('down', period, 'The time for which the sides are partitioned in each cycle.'),
  ),
  fault(['isolate'], 'nodes', 'The node is partitioned from all others.'),
  fault(['clog'], 'link', 'Messages are held back, and delivered in order when the fault ends.'),
  instant(fault(['connection reset'], 'link', 'Open connections break, and calls in progress fail.')),
  fault(
    ['link delay'],
    'link',
    'Messages take longer.',
    required('by', slowdown, 'A factor for the latency, or an additional delay.'),
  ),
  fault(
    ['jitter'],
    'link',
    'Each message gets a random delay.',
    required('extra', distribution, 'The additional delay of each message.'),
  ),
  fault(['loss', 'packet loss'], 'link', 'Packets are lost at random, and retransmitted.', PER_MESSAGE),
  fault(['duplicate'], 'link', 'Datagrams are delivered twice.', PER_MESSAGE),
  fault(
    ['reorder'],
    'link',
    'Some messages are delayed.',
    PER_MESSAGE,
    field('window', period, 'The maximum delay.', { default: '10ms' }),
  ),
  fault(['bandwidth'], 'link', 'The bandwidth of a link is limited.', bandwidth('The bandwidth in each direction.')),
  fault(
    ['node bandwidth'],
    'nodes',
    'The bandwidth of a node is limited.',
    bandwidth('The total bandwidth of all its links.'),
  ),
  fault(
    ['clock offset', 'clock skew'],
    'nodes',
    'The wall clock is wrong, and NTP does not correct it.',
    required('by', signedDuration, 'The offset.'),
  ),
  fault(
    ['clock step', 'clock jump'],
    'nodes',
    'The wall clock jumps.',
    required('by', signedDuration, 'The size of the jump.'),
  ),
  fault(
    ['clock drift'],
    'nodes',
    'Both clocks and all timers run fast or slow.',
    required('ppm', anyNumber, 'The drift in parts per million. A negative value slows the clock.'),
  ),
  fault(
    ['clock freeze'],
    'nodes',
    'A clock stops.',
    field('clock', oneOf('wall', 'monotonic', 'both'), 'The clock that stops.', { default: 'both' }),
  ),
  fault(['ntp loss'], 'nodes', 'NTP stops correcting the wall clock.'),
  fault(
    ['disk slow', 'slow disk'],
    'nodes',
    'Disk flushes take longer.',
    required('by', factor, 'The factor for each flush.'),
  ),
  fault(['disk full'], 'nodes', 'Disk writes fail.'),
  fault(['fsync fail'], 'nodes', '`fsync` fails, and the data never becomes durable.'),
  fault(['lost writes'], 'nodes', '`fsync` succeeds, but the data is not durable.'),
  fault(['torn write'], 'nodes', 'The next crash leaves a write partly on disk.'),
  instant(
    fault(
      ['bit rot'],
      'nodes',
      'Durable records are corrupted and read as absent.',
      probability('The probability for each record.'),
    ),
  ),
  fault(['zone outage', 'az outage'], 'zone', 'Every node in the zone crashes.'),
  fault(['region outage'], 'region', 'Every node in the region crashes.'),
  fault(
    ['correlated'],
    'together',
    'Several nodes fail from a common cause.',
    field('mode', oneOf('crash', 'pause'), 'The way in which the nodes fail.', { absent: 'crash' }),
    STAGGER,
  ),
  fault(
    ['noisy neighbour', 'noisy neighbor'],
    'together',
    'Nodes that share a host slow down together, in bursts.',
    required('by', factor, 'The factor for CPU time during a burst.'),
    field('busy', period, 'The mean length of a burst.', { absent: '200ms' }),
    field('quiet', period, 'The mean time between bursts.', { absent: '1s' }),
  ),
  fault(
    ['breakdowns', 'random failures'],
    'together',
    'Nodes crash at random times and are repaired.',
    required('mtbf', period, 'The mean time from a repair to the next failure.'),
    required('mttr', period, 'The mean time to repair.', { keywords: { never: FOREVER } }),
    field('together', yesOrNo, 'Whether all nodes fail at the same time.', { absent: 'no' }),
  ),
  fault(
    ['traffic spike', 'spike'],
    'clients',
    'Clients send more requests.',
    required('by', factor, 'The factor for the request rate.'),
  ),
  fault(
    ['hot key'],
    'clients',
    'Many requests go to one key.',
    field('key', anyText, 'The hot key.', { default: 'k1' }),
    required('share', percent, 'The percentage of requests that go to it.'),
  ),
  fault(
    ['bad version'],
    'together',
    'Nodes run a faulty version of their program, but look healthy.',
    required('error rate', percent, 'The percentage of requests that return an error after they have taken effect.', {
      key: 'errors',
      keywords: none(0),
    }),
    field('by', factor, 'The factor for CPU time.', { absent: '1x' }),
    field('crash after', period, 'The time for which each process runs before it crashes.', {
      absent: 'never',
      key: 'dies after',
    }),
    field('down', period, 'The downtime after each crash.', { absent: '1s' }),
    STAGGER,
  ),
  fault(
    ['brown out', 'brownout'],
    'nodes',
    'The node rejects some requests before they have any effect.',
    probability('The probability for each request.'),
  ),
];

const START_FIELDS: readonly Field[] = [
  required('at', duration, 'The time at which the fault starts, unless it has `after`.', { replacedBy: 'after' }),
  field('after', step, 'The step after which the fault starts. Its target can then be `$node` or `$peer`.', {
    absent: 'at `at`',
    keywords: never(DISABLED),
  }),
  field('id', faultId, 'The name of the fault, for results and for `since`.', { absent: 'F1, F2, …' }),
];

/** The fields that say when a fault is active. A fault without a duration has only those of its start. */
export const TIMING_FIELDS: readonly Field[] = [
  ...START_FIELDS,
  field('for', period, 'The duration of the fault. Without it, recovery is counted from the start of the fault.', {
    absent: 'to the end',
    synonyms: ['duration'],
    // `for: never` could mean "never happens" or "never ends", so it is not accepted.
    keywords: { ...none(DISABLED), ...forever(ABSENT) },
  }),
  field('until', step, 'The step after which the fault ends, instead of `for`.', { absent: 'after `for`' }),
  field(
    'permanent',
    yesOrNo,
    'Whether the fault lasts to the end, and liveness checks must meet their deadlines despite it.',
    {
      absent: 'no',
      key: 'stays',
    },
  ),
];

export const faultTypeOf = ({ kind }: FaultDesign): FaultType =>
  FAULT_TYPES.find((type) => type.kind === kind) as FaultType;

/** Returns all fields of a fault. The first is named after the fault type and holds the target. */
export const fieldsOfFault = (type: FaultType): readonly Field[] => [
  required(type.name, targetType(type.target), type.description, {
    synonyms: type.synonyms,
    keywords: none([]),
    ...(type.kind === 'kill' && { param: 'crash' }),
  }),
  ...(type.isInstant === true ? START_FIELDS : TIMING_FIELDS),
  ...type.fields,
];
