/** The part of a storm that makes it a slow world. Its styles add ordinary faults, some of which list their messages. */
import { ms, type Micros } from '../../base/time.ts';
import { clog, diskSlow, linkDelay } from '../../faults/constructors/index.ts';
import type { OpenList } from '../../faults/inject/live-faults.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { logUniform } from '../../faults/nemesis/targeted-arena.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { RandomStream } from '../../random/stream.ts';
import { EventKind } from '../../world/event-kind.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { NodeStep, StepCall } from '../../world/recording/steps.ts';
import { bareQuorums, lateBroadcasts } from './broadcasts.ts';
import { StartedTimers } from './pace.ts';
import { targetsFor, type SlowMix, type SlowStyle, type Stage, type Watcher } from './slow-mix.ts';

const BUNCHES = [12, 40] as const;

/**
 * Holds all messages for most of each period, so that requests of different times arrive together. Code that waits between a read
 * and a write then meets a second request, which is rare at a low load.
 */
function bunches({ setting, arena, scale, from, until, random, add }: Stage): Watcher {
  const ends = arena.all('clog') ? '*' : idsOf(targetsFor({ family: 'clog', kind: 'clog' }, setting));
  const period = Math.floor((until - from) / logUniform(random, ...BUNCHES));
  const longest = random.chance(0.5) ? Math.floor(0.8 * scale) : Infinity;
  const held = arena.whole(Math.min(longest, Math.floor(period * random.pick([0.5, 0.8]))), 1);
  for (let at = from; period > held && at + held <= until; at += period)
    add(clog({ at: arena.whole(at, from), for: held, from: ends, to: ends }));
  return {};
}

const MAX_FACTOR = 1_000_000;
/** The share of the slow disks that are not alone. A call that waits for two of them can outlast a timeout that neither does. */
const SEVERAL_DISKS = 0.3;
const MAX_DISKS = 4;

/** Makes a disk take about as long as a timeout, or hang. */
function slowDown({ setting, arena, pace, scale, from, until, random, add }: Stage, { id, role }: NemesisNode): void {
  const span = until - from;
  // A scenario that bounds the stalls of its nodes cannot tolerate a longer one of a disk.
  const longest = setting.limits.timing.pause ?? Infinity;
  if (longest < Infinity || random.chance(0.4)) {
    const length = arena.whole(Math.min(longest, random.between(Math.ceil(span / 8), span)), 1);
    const at = arena.whole(random.between(from, until - length), from);
    add(diskSlow({ node: id, at, for: length, factor: MAX_FACTOR }));
  } else {
    const factor = Math.ceil(logUniform(random, Math.ceil(scale / 2), 4 * scale) / (pace.flushes.get(role) as Micros));
    add(diskSlow({ node: id, at: from, for: span, factor: Math.min(MAX_FACTOR, Math.max(2, factor)) }));
  }
}

/** The timers and messages of a node go on while its disk is slow. It may crash just after a reply, while a write is not durable. */
function slowDisk(stage: Stage): Watcher {
  const { setting, pace, random, seed, crashAfter } = stage;
  const writers = targetsFor({ family: 'disk', kind: 'disk-slow' }, setting).filter(({ role }) =>
    pace.flushes.has(role),
  );
  const first = random.pick(writers);
  slowDown(stage, first);
  const crashShare = random.pick([0, 0.3, 0.7, 0.7]);
  if (new RandomStream(seed, 'disks').chance(SEVERAL_DISKS))
    for (const other of random.shuffle(writers.filter((one) => one !== first)).slice(0, MAX_DISKS - 1))
      slowDown(stage, other);
  return {
    step(step): void {
      const { node, actions } = step;
      if (node.id !== first.id || (node.used.disk?.unsynced ?? 0) === 0) return;
      if (actions.some(({ verb }) => verb === 'replies' || verb === 'sends') && random.chance(crashShare))
        crashAfter(step);
    },
  };
}

const LATE_REPLIES = [1, 8] as const;

/** Single replies arrive just before or just after their callers give up. */
function lateReplies({ setting, world, from, until, random, addList }: Stage): Watcher {
  const targets = new Set(idsOf(targetsFor({ family: 'delay', kind: 'link-delay' }, setting)));
  const timers = new StartedTimers(world);
  const gap = (until - from) / logUniform(random, ...LATE_REPLIES);
  const sentAt = new Map<StepCall, Micros>();
  const responseTimes = new Map<string, Micros>();
  let next = from + gap * random.next();
  let awaited: { readonly caller: Node; readonly callee: Node; readonly list: OpenList | undefined } | undefined;

  function delayReply({ at, node }: NodeStep, callee: Node, timeout: Micros, usual: Micros): void {
    const margin = logUniform(random, ms(0.1), Math.max(ms(0.1), Math.ceil(timeout / 10)));
    const extra = timeout - usual + random.pick([-margin, margin]);
    if (!(extra > 0 && at + timeout + extra < until) || !targets.has(node.id) || !targets.has(callee.id)) return;
    const list = addList(linkDelay({ at: at + 1, for: timeout, from: [callee.id], to: [node.id], extra }));
    awaited = { caller: node, callee, list };
    next = at + 2 * gap * random.next();
  }

  return {
    step(step): void {
      // A timer without a delay is no timeout.
      const started = timers.take(step.node).filter((delay) => delay > 0);
      for (const { verb, name, peer, call } of step.actions) {
        const begun = call && sentAt.get(call);
        if (verb === 'resumes' && begun !== undefined) responseTimes.set(name, step.at - begun);
        if (verb !== 'sends' || peer === undefined) continue;
        if (call !== undefined && !responseTimes.has(name)) sentAt.set(call, step.at);
        const timeout = Math.min(call?.timeout ?? Infinity, ...started);
        if (step.at >= next && timeout > 0 && timeout < Infinity)
          delayReply(step, peer, timeout, responseTimes.get(name) ?? 0);
      }
    },
    sending({ from: sender, to, index }): void {
      if (awaited?.callee === sender && awaited.caller === to && awaited.list?.(sender, to, index)) awaited = undefined;
    },
  };
}

const STYLES: Readonly<Record<SlowStyle, (stage: Stage) => Watcher>> = {
  'late broadcasts': lateBroadcasts,
  'bare quorums': bareQuorums,
  bunches,
  'slow disk': slowDisk,
  'late replies': lateReplies,
};

/** Whether faults gain messages while the run is in progress. */
export const listsMessages = ({ styles }: SlowMix): boolean =>
  styles.some((one) => one !== 'bunches' && one !== 'slow disk');

/** Starts the styles, and returns the function that passes them each step. */
export function beginSlowWorld(stage: Stage): (step: NodeStep) => void {
  const { network, nodes, messages } = stage.world;
  const watchers = stage.styles.map((style) => STYLES[style](stage));
  network.onSend = (sender, receiver, kind, message, index): void => {
    if (sender === receiver) return;
    const name = kind === EventKind.response ? undefined : messages.names[message];
    const sending = { from: nodes[sender] as Node, to: nodes[receiver] as Node, name, index };
    for (const watcher of watchers) watcher.sending?.(sending);
  };
  return (step) => watchers.forEach((watcher) => watcher.step?.(step));
}
