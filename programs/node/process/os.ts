/** Replaces `internalBinding('os')`. */
import type { Thread } from '../runtime/thread.ts';
import { KERNEL, MEMORY, USER } from '../../os/base/system.ts';
import { uv } from '../../os/base/linux.ts';

const NO_MAC = '00:00:00:00:00:00';
const NO_SCOPE = -1;

/** Returns seven values per address: interface, address, netmask, family, MAC address, whether it is internal, scope. */
function interfacesOf(address: string): readonly unknown[] {
  const mac = `02:42:${Buffer.from(address.split('.').map(Number))
    .toString('hex')
    .replace(/..(?=.)/g, '$&:')}`;
  return [
    ['lo', '127.0.0.1', '255.0.0.0', 'IPv4', NO_MAC, true, NO_SCOPE],
    ['lo', '::1', 'ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff', 'IPv6', NO_MAC, true, 0],
    ['eth0', address, '255.0.0.0', 'IPv4', mac, false, NO_SCOPE],
  ].flat();
}

export function osBinding(thread: Thread): object {
  const { machine, owner, process } = thread;
  let priority = 0;
  const fail = (context: object, code: string, message: string, syscall: string): undefined =>
    void Object.assign(context, { errno: uv(code), code, message, syscall });
  const isOwn = (pid: number): boolean => pid === 0 || pid === owner.pid;
  return {
    isBigEndian: false,
    getOSInformation: () => [KERNEL.type, KERNEL.version, KERNEL.release, KERNEL.machine],
    getHostname: () => owner.program.hostname ?? machine.name,
    getInterfaceAddresses: () => interfacesOf(machine.address),
    getAvailableParallelism: () => 1,
    // The model, the speed in MHz, and the milliseconds spent in the modes user, nice, sys, idle and irq.
    getCPUs: () => ['simulated', 1_000, 0, 0, 0, Math.floor(thread.readClock() / 1_000), 0],
    getLoadAvg: (values: Float64Array) => values.fill(0),
    getFreeMem: () => MEMORY.free,
    getTotalMem: () => MEMORY.total,
    getUptime: () => thread.readClock() / 1e6,
    getHomeDirectory: () => process.env['HOME'] ?? USER.homedir,
    getUserInfo(options: { readonly encoding?: string } | null) {
      const encode = (value: unknown): unknown =>
        options?.encoding === 'buffer' && typeof value === 'string' ? Buffer.from(value) : value;
      const fields = Object.entries(USER).map(([name, value]) => [name, encode(value)]);
      return Object.setPrototypeOf(Object.fromEntries(fields), null) as object;
    },
    getPriority: (pid: number, context: object) =>
      isOwn(pid) ? priority : fail(context, 'ESRCH', 'no such process', 'uv_os_getpriority'),
    setPriority(pid: number, wanted: number, context: object) {
      if (!isOwn(pid)) return fail(context, 'ESRCH', 'no such process', 'uv_os_setpriority');
      if (wanted < priority) return fail(context, 'EACCES', 'permission denied', 'uv_os_setpriority');
      priority = wanted;
      return 0;
    },
  };
}
