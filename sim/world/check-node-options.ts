/** Validates the options of a node. */
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { NodeRef } from './actor.ts';
import type { CpuOptions } from './cpu.ts';
import type { DiskOptions } from './disk.ts';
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
  if (cpu !== undefined) checkOptions(cpu, CPU, `${where}.cpu`);
  if (disk !== undefined) checkOptions(disk, DISK, `${where}.disk`);
  if (clock !== undefined) checkOptions(clock, CLOCK, `${where}.clock`);
  if (ntp !== undefined) checkOptions(ntp, NTP, `${where}.ntp`);
  for (const [name, size] of Object.entries(pools)) {
    if (!Number.isSafeInteger(size) || size < 1)
      throw new ConfigError(`${where}.pools.${name}`, size, 'an integer of at least 1');
  }
}
