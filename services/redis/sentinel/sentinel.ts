/** A Sentinel's server, with the commands that clients and other Sentinels use. */
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { createServer } from '../commands/all.ts';
import { NO_KEYS, type Args, type CommandTable, type Handler } from '../core/command.ts';
import type { ServerOptions } from '../core/server.ts';
import { integer, integerOrUndefined } from '../protocol/numbers.ts';
import { fail, map, NIL_ARRAY, OK, Status, type Reply } from '../protocol/reply.ts';
import { bestReplica, startFailover } from './failover.ts';
import { Group, type SentinelSetup } from './group.ts';
import type { Instance } from './instance.ts';
import { HELLO_CHANNEL, monitor, receiveHello } from './monitor.ts';

const SHARED_COMMANDS = /^(ping|p?(un)?subscribe|info|client|auth|hello|command|acl|quit)(\||$)/;
const SHARED_INFO = /^(server|clients|cpu|stats)$/;
const UNSUPPORTED = ['monitor', 'remove', 'reset', 'config', 'debug', 'info-cache', 'simulate-failure'];
const SETTINGS = {
  quorum: 'quorum',
  'down-after-milliseconds': 'downAfter',
  'failover-timeout': 'failoverTimeout',
} as const;

/** Returns the server, which does not listen yet. */
export function startSentinel(host: ServerHost, version: ServerOptions['version'], setup: SentinelSetup): Group {
  const server = createServer(host, { version });
  const group = new Group(server, setup);
  server.mode = 'sentinel';
  for (const name of server.commands.keys()) if (!SHARED_COMMANDS.test(name)) server.commands.delete(name);
  for (const name of server.info.keys()) if (!SHARED_INFO.test(name)) server.info.delete(name);
  server.addCommands(commandsOf(group));
  server.info.set('sentinel', () => {
    const { announced, replicas, sentinels, primary, isAgreedDown } = group;
    const status = isAgreedDown ? 'odown' : primary.isDown ? 'sdown' : 'ok';
    const counts = `slaves=${replicas.length},sentinels=${sentinels.length + 1}`;
    return {
      sentinel_masters: 1,
      sentinel_tilt: Number(group.tiltUntil !== undefined),
      master0: `name=${setup.name},status=${status},address=${announced.ip}:${announced.port},${counts}`,
    };
  });
  server.turn(() => monitor(group));
  return group;
}

function commandsOf(group: Group): CommandTable {
  const { name, self } = group.setup;
  const plain = (arity: number, run: Handler): CommandTable[string] => [arity, 'admin', NO_KEYS, run];
  const named = (run: (args: Args) => Reply, arity = 3): CommandTable[string] =>
    plain(arity, (_, args) => (args[0] === name ? run(args) : fail('ERR No such master with that name')));
  const replicas = named(() => group.replicas.map((replica) => describe(group, replica)));
  const unsupported = plain(-2, ({ words }) => reject(group, `SENTINEL ${words[1]?.toUpperCase()}`));
  return {
    ...Object.fromEntries(UNSUPPORTED.map((subcommand) => [`sentinel|${subcommand}`, unsupported])),
    'sentinel|get-master-addr-by-name': plain(3, (_, [given]) =>
      given === name ? [group.announced.ip, String(group.announced.port)] : NIL_ARRAY,
    ),
    'sentinel|masters': plain(2, () => [describe(group, group.primary)]),
    'sentinel|master': named(() => describe(group, group.primary)),
    'sentinel|replicas': replicas,
    'sentinel|slaves': replicas,
    'sentinel|sentinels': named(() => group.sentinels.map((sentinel) => describe(group, sentinel))),
    'sentinel|myid': plain(2, () => self.runId),
    'sentinel|pending-scripts': plain(2, () => []),
    'sentinel|flushconfig': plain(2, () => (group.store(), OK)),
    'sentinel|is-master-down-by-addr': plain(6, (_, args) => reportPrimaryState(group, args)),
    'sentinel|failover': named(() => forceFailover(group)),
    'sentinel|ckquorum': named(() => checkQuorum(group)),
    'sentinel|set': named((args) => configure(group, args), -5),
    shutdown: plain(-1, () => reject(group, 'SHUTDOWN on a Sentinel')),
    role: plain(1, () => ['sentinel', [name]]),
    publish: plain(3, (_, [channel, message]) => {
      if (channel !== HELLO_CHANNEL) fail('ERR Only HELLO messages are accepted by Sentinel instances.');
      receiveHello(group, message);
      return 1;
    }),
  };
}

function reject({ server }: Group, feature: string): never {
  server.unsupported(feature);
  fail(`ERR ${feature} is not supported`);
}

function reportPrimaryState(group: Group, [ip, port, epoch, candidate]: Args): Reply {
  const isKnown = group.primary.isAt({ ip, port: integer(port) });
  const isDown = Number(isKnown && group.primary.isDown && group.tiltUntil === undefined);
  if (!isKnown || candidate === '*') return [isDown, '*', 0];
  group.voteFor(candidate, integer(epoch));
  return [isDown, group.vote ?? '*', group.voteEpoch];
}

function forceFailover(group: Group): Reply {
  if (group.failover !== undefined) fail('INPROG Failover already in progress');
  if (bestReplica(group) === undefined) fail('NOGOODSLAVE No suitable replica to promote');
  startFailover(group, true);
  return OK;
}

function checkQuorum({ sentinels, quorum }: Group): Reply {
  const usable = 1 + sentinels.filter(({ isDown }) => !isDown).length;
  const problems = [
    ...(usable < quorum ? ['specified quorum for this master'] : []),
    ...(2 * usable <= sentinels.length + 1 ? ['majority and authorize a failover'] : []),
  ].map((goal) => `Not enough available Sentinels to reach the ${goal}`);
  if (problems.length > 0) fail(`NOQUORUM ${usable} usable Sentinels. ${problems.join('. ')}`);
  return new Status(`OK ${usable} usable Sentinels. Quorum and failover authorization can be reached`);
}

function configure(group: Group, args: Args): Reply {
  for (let i = 1; i < args.length; i += 2) {
    const option = (args[i] as string).toLowerCase();
    const text = args[i + 1] ?? '';
    if (!Object.hasOwn(SETTINGS, option)) reject(group, `SENTINEL SET with the option ${option}`);
    const value = integerOrUndefined(text) ?? 0;
    if (value <= 0) fail(`ERR Invalid argument '${text}' for SENTINEL SET '${option}'`);
    group[SETTINGS[option as keyof typeof SETTINGS]] = value;
  }
  group.store();
  return OK;
}

function flagsOf({ primary, failover, isAgreedDown }: Group, instance: Instance): string {
  const flags = {
    s_down: instance.isDown,
    o_down: instance === primary && isAgreedDown,
    [instance.role]: true,
    disconnected: instance.link === undefined,
    master_down: instance.seesPrimaryDown,
    failover_in_progress: instance === primary && failover !== undefined,
    promoted: instance === failover?.promoted,
    [`reconf_${instance.reconfiguration}`]: instance.reconfiguration !== undefined,
  };
  return Object.keys(flags)
    .filter((flag) => flags[flag])
    .join();
}

function describe(group: Group, instance: Instance): Reply {
  const { role, info, ip, port } = instance;
  const age = (time: number | undefined): number => (time ? group.now - time : 0);
  const all = {
    name: role === 'master' ? group.setup.name : instance.name,
    ip,
    port,
    runid: instance.runId,
    flags: flagsOf(group, instance),
    'link-pending-commands': instance.commands?.pending.length ?? 0,
    'link-refcount': 1,
    'last-ping-sent': age(instance.awaitedSince),
    'last-ok-ping-reply': age(instance.lastValidPong),
    'last-ping-reply': age(instance.lastPong),
    ...(instance.isDown && { 's-down-time': age(instance.downSince) }),
    'down-after-milliseconds': group.downAfter,
    ...(role !== 'sentinel' && {
      'info-refresh': age(instance.infoAt),
      'role-reported': instance.reportedRole,
      'role-reported-time': age(instance.roleReportedAt),
    }),
    ...(role === 'master' && {
      'config-epoch': group.configEpoch,
      'num-slaves': group.replicas.length,
      'num-other-sentinels': group.sentinels.length,
      quorum: group.quorum,
      'failover-timeout': group.failoverTimeout,
      'parallel-syncs': 1,
    }),
    ...(role === 'slave' && {
      'master-link-down-time': instance.linkDownTime,
      'master-link-status': info['master_link_status'] === 'up' ? 'ok' : 'err',
      'master-host': info['master_host'] ?? '?',
      'master-port': info['master_port'] ?? 0,
      'slave-priority': instance.priority,
      'slave-repl-offset': instance.offset,
      'replica-announced': 1,
    }),
    ...(role === 'sentinel' && {
      'last-hello-message': age(instance.lastHello),
      'voted-leader': instance.vote ?? '?',
      'voted-leader-epoch': instance.voteEpoch,
    }),
  };
  return map(Object.entries(all).flat().map(String));
}
