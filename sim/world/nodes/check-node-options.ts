/** Validates the options of a node. */
import { ConfigError } from '../../base/errors.ts';
import { numberWithin } from '../../base/numbers.ts';
import { isRecord } from '../../base/objects.ts';
import { oneOf } from '../../base/one-of.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { parseOffset } from '../../base/time.ts';
import { compile } from '../../random/sampler.ts';
import type { NodeRef } from '../actors/actor.ts';
import type { CpuOptions } from './cpu.ts';
import type { DiskOptions } from '../disk/disk.ts';
import type { ClockOptions } from './node-clock.ts';
import { checkNodeComponent } from './node-component.ts';
import type { NodeOptions } from './node.ts';
import type { NtpOptions } from './ntp.ts';

const NODE: OptionFields<NodeOptions<never, never>> = {
  actor: 'an actor, such as kvStore()',
  component: true,
  zone: true,
  region: true,
  cpu: true,
  disk: true,
  clock: true,
  ntp: true,
  pools: true,
  supervisor: true,
  bootTime: true,
  perMessage: true,
  multiplexed: true,
  throttles: true,
};
const CPU: OptionFields<CpuOptions> = { servers: true, queue: true };
const DISK: OptionFields<DiskOptions> = { fsync: true, crashKeeps: true };
const CLOCK: OptionFields<ClockOptions> = { offset: true, driftPpm: true };
const NTP: OptionFields<NtpOptions> = { every: true, uncertainty: true, slewPpm: true, stepAbove: true };

/** Throws ConfigError, with the node's name and the field, if an option is invalid. */
export function checkNodeOptions(options: NodeOptions<never, never>, id: string): void {
  const where = `node ${id}`;
  checkOptions(options, NODE, where);
  const { component, cpu, disk, clock, ntp, pools = {}, multiplexed = [], throttles = false } = options;
  if (typeof throttles !== 'boolean') throw new ConfigError(`${where}.throttles`, throttles, 'true or false');
  if (
    !Array.isArray(multiplexed) ||
    multiplexed.some((callee: NodeRef | undefined) => typeof callee?.index !== 'number')
  )
    throw new ConfigError(`${where}.multiplexed`, multiplexed, 'a list of nodes');
  if (component !== undefined) checkNodeComponent(component, `${where}.component`);
  checkName(options.zone, where, 'zone');
  checkName(options.region, where, 'region');
  if (cpu !== undefined) checkCpu(cpu, `${where}.cpu`);
  if (disk !== undefined) checkDisk(disk, `${where}.disk`);
  if (clock !== undefined) checkClock(clock, `${where}.clock`);
  if (ntp !== undefined) checkNtp(ntp, `${where}.ntp`);
  if (!isRecord(pools)) throw new ConfigError(`${where}.pools`, pools, 'sizes by name, such as { connections: 10 }');
  for (const [name, size] of Object.entries(pools)) {
    if (!Number.isSafeInteger(size) || size < 1)
      throw new ConfigError(`${where}.pools.${name}`, size, 'an integer of at least 1');
  }
}

function checkName(name: string | undefined, where: string, field: 'zone' | 'region'): void {
  if (typeof (name ?? '') !== 'string')
    throw new ConfigError(`${where}.${field}`, name, `a name, such as '${field}-1'`);
}

function checkCpu(cpu: CpuOptions, where: string): void {
  const { servers, queue } = checkOptions(cpu, CPU, where);
  numberWithin(servers ?? 1, `${where}.servers`, { above: 0, max: Infinity }, 'a number of cores');
  numberWithin(queue ?? 0, `${where}.queue`, { min: 0, max: Infinity }, 'a number of jobs');
}

function checkDisk(disk: DiskOptions, where: string): void {
  const { fsync, crashKeeps } = checkOptions(disk, DISK, where);
  compile(fsync ?? 0, `${where}.fsync`);
  oneOf(crashKeeps ?? 'nothing', ['nothing', 'prefix', 'subset', 'torn'], `${where}.crashKeeps`);
}

function checkClock(clock: ClockOptions, where: string): void {
  const { offset, driftPpm } = checkOptions(clock, CLOCK, where);
  parseOffset(offset ?? 0, `${where}.offset`);
  numberWithin(driftPpm ?? 0, `${where}.driftPpm`, { min: -1_000_000 }, 'a number of parts per million');
}

function checkNtp(ntp: NtpOptions, where: string): void {
  const { every, uncertainty, slewPpm, stepAbove } = checkOptions(ntp, NTP, where);
  if (parseOffset(every ?? 1, `${where}.every`) <= 0)
    throw new ConfigError(`${where}.every`, every, 'a duration above 0, such as "64s"');
  for (const [field, value] of Object.entries({ uncertainty, stepAbove: stepAbove === Infinity ? 0 : stepAbove }))
    if (parseOffset(value ?? 0, `${where}.${field}`) < 0)
      throw new ConfigError(`${where}.${field}`, value, 'a duration of at least 0, such as "1ms"');
  numberWithin(slewPpm ?? 0, `${where}.slewPpm`, { min: 0, max: Infinity }, 'a number of parts per million');
}
