/** The fields of each fault type in a YAML design. */
import { field, needed, type Fields } from '../core/field.ts';
import {
  bytesPerSecond,
  distribution,
  duration,
  number,
  oneOf,
  percent,
  period,
  shift,
  slowness,
  text,
  times,
  yes,
} from '../core/value-types.ts';

/** What a fault strikes: parts or single copies, a way between two, sides that are cut off from each other, a zone, a region. */
export type Target = 'nodes' | 'together' | 'link' | 'sides' | 'pairs' | 'zone' | 'region' | 'clients';

export interface FaultForm {
  readonly target: Target;
  readonly fields: Fields;
  /** It happens at one instant. */
  readonly isInstant?: true;
}

const fault = (target: Target, fields: Fields = {}): FaultForm => ({ target, fields });
const instant = (target: Target, fields: Fields = {}): FaultForm => ({ target, fields, isInstant: true });
const PROBABILITY = { probability: needed(percent, 'of each message') };

/** By kind of fault, written with spaces or dashes. */
export const FAULTS: Readonly<Record<string, FaultForm>> = {
  crash: fault('nodes'),
  restart: instant('nodes'),
  wipe: fault('nodes'),
  'crash-loop': fault('nodes', {
    every: needed(period, 'from one crash to the next'),
    down: needed(period, 'each time'),
  }),
  pause: fault('nodes'),
  stall: fault('nodes'),
  slow: fault('nodes', { by: needed(slowness, 'the work, or later messages') }),
  destroy: instant('nodes'),
  partition: fault('sides'),
  'partition-one-way': fault('link'),
  'partition-partial': fault('pairs'),
  flapping: fault('sides', { up: needed(period, 'each time'), down: needed(period, 'each time') }),
  isolate: fault('nodes'),
  clog: fault('link'),
  'connection-reset': instant('link'),
  'link-delay': fault('link', { by: needed(slowness, 'the way, or longer by so much') }),
  jitter: fault('link', { extra: needed(distribution, 'for each message') }),
  loss: fault('link', PROBABILITY),
  duplicate: fault('link', PROBABILITY),
  reorder: fault('link', { ...PROBABILITY, window: field(period, 'late by up to so much; default 10ms') }),
  bandwidth: fault('link', { 'bytes per second': needed(bytesPerSecond, 'in each direction') }),
  'node-bandwidth': fault('nodes', { 'bytes per second': needed(bytesPerSecond, 'of all its links together') }),
  'clock-offset': fault('nodes', { by: needed(shift, 'the wall clock is wrong') }),
  'clock-step': fault('nodes', { by: needed(shift, 'the wall clock jumps') }),
  'clock-drift': fault('nodes', { ppm: needed(number, 'parts per million; below 0 it is slow') }),
  'clock-freeze': fault('nodes', { clock: field(oneOf('wall', 'monotonic', 'both'), 'default both') }),
  'ntp-loss': fault('nodes'),
  'disk-slow': fault('nodes', { by: needed(times, 'for each flush') }),
  'disk-full': fault('nodes'),
  'fsync-fail': fault('nodes'),
  'lost-writes': fault('nodes'),
  'torn-write': fault('nodes'),
  'bit-rot': instant('nodes', { probability: needed(percent, 'of each record') }),
  'zone-outage': fault('zone'),
  'region-outage': fault('region'),
  correlated: fault('together', {
    mode: field(oneOf('crash', 'pause'), 'default crash'),
    stagger: field(duration, 'from one to the next; default 0'),
  }),
  'noisy-neighbour': fault('together', {
    by: needed(times, 'the work, while the neighbour is busy'),
    busy: field(period, 'on average; default 200ms'),
    quiet: field(period, 'on average; default 1s'),
  }),
  breakdowns: fault('together', {
    mtbf: needed(period, 'from a repair to the next failure, on average'),
    mttr: needed(period, 'to repair, on average'),
    together: field(yes, 'all at once, from one cause; default no'),
  }),
  'traffic-spike': fault('clients', { by: needed(times, 'as many requests') }),
  'hot-key': fault('clients', { key: field(text, 'default k1'), share: needed(percent, 'of the requests') }),
  'bad-version': fault('together', {
    errors: needed(percent, 'of the requests, after they have been done'),
    by: field(times, 'the work'),
    'dies after': field(period, 'how long each process runs before it dies'),
    down: field(period, 'until it is started again; default 1s'),
    stagger: field(duration, 'from one to the next; default 0'),
  }),
  'brown-out': fault('nodes', { probability: needed(percent, 'of the requests that it refuses') }),
};

export const WHEN: Fields = { at: needed(duration, 'when it begins') };
export const HOW_LONG: Fields = {
  for: field(period, 'how long it lasts; default: to the end'),
  stays: field(yes, 'it lasts to the end, and the system must recover despite it; default no'),
};
