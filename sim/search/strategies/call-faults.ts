/** Chooses the ordinary faults that make one occurrence of a call fail in one way, within the scenario's limits. */
import { durationText, type Micros } from '../../base/time.ts';
import {
  brownOut,
  connectionReset,
  crash,
  linkDelay,
  partitionOneWay,
  tornWrite,
} from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import { allowsKinds, type NemesisLimits, type ResolvedLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { CallFailure } from '../coverage/call-coverage.ts';
import type { Occurrence } from './observed-calls.ts';

export interface CallFault {
  readonly fault: Fault;
  /** A fault that starts at the same time, before `fault`. */
  readonly preparation?: Fault;
  readonly note?: string;
  /** Present if the fault must end when the caller gives up on this request. Only a run with it shows when that is. */
  readonly awaited?: Occurrence;
  /** Present if the fault must be extended until later requests overtake this one. */
  readonly postponed?: Occurrence;
}

export interface SkipReason {
  readonly code: string;
  readonly note: string;
  readonly subject?: string;
}

/** A fault, or the reason why there is none. */
export type Choice = CallFault | SkipReason;

const skip = (code: string, note: string, subject?: string): SkipReason => ({
  code,
  note,
  ...(subject && { subject }),
});

const NO_RESPONSE = skip('no-response', 'it gets no response in the run without faults');
const NO_LATENCY = skip('no-latency', 'the link has no latency in which a fault could start');
const TOO_LATE = skip('quiet-after', 'it occurs only in the quiet time at the end of the run (quietAfter)');

/** Returns the first fault, or else the first reason. */
export const firstOf = (choices: readonly Choice[]): Choice =>
  choices.find((choice) => 'fault' in choice) ?? (choices[0] as SkipReason);

/** Formats the length of a fault in whole milliseconds. */
export const lengthText = ({ for: length = 0 }: { readonly for?: Micros | undefined }): string =>
  durationText(length - (length % 1_000) || length);

const isProgram = ({ nameOfFile }: Node): boolean => nameOfFile !== undefined;

const hasConnection = ({ caller, callee }: Occurrence): boolean =>
  isProgram(caller) || caller.world.network.link(caller, callee).law.transport === 'stream';

export class CallFaults {
  private readonly profile: NemesisProfile;
  private readonly limits: ResolvedLimits;
  private readonly earliest: Micros;
  /** The length of a fault that is aimed at one message. */
  private readonly instant: Micros;

  /** The defaults of quietBefore and minDuration only shape random faults. A value that is `given` is a limit. */
  constructor(profile: NemesisProfile, limits: ResolvedLimits, given: NemesisLimits) {
    this.profile = profile;
    this.limits = limits;
    this.earliest = given.quietBefore === undefined ? 0 : limits.begin;
    this.instant = Math.max(2, given.minDuration === undefined ? 0 : limits.minDuration);
  }

  choose(way: CallFailure, one: Occurrence): Choice {
    const choice = this.faultFor(way, one);
    if ('code' in choice) return choice;
    const excluded = [choice.preparation, choice.fault].find((fault) => fault && !allowsKinds(this.limits, [fault]));
    return excluded === undefined
      ? choice
      : skip('excluded-kind', `the scenario allows no ${excluded.kind} faults`, excluded.kind);
  }

  private faultFor(way: CallFailure, one: Occurrence): Choice {
    const { sentAt, receivedAt = Infinity, repliedAt, resumedAt = Infinity } = one;
    if (way === 'refused') return this.refuse(one);
    if (way === 'timed-out') return receivedAt > sentAt + 1 ? this.timeOut(one) : NO_LATENCY;
    if (way === 'unreachable') return receivedAt > sentAt + 1 ? this.cutOff(one) : NO_LATENCY;
    if (way === 'applied-late') return receivedAt > sentAt + 1 ? this.holdBack(one) : NO_LATENCY;
    if (repliedAt === undefined) return NO_RESPONSE;
    if (way === 'callee-crash') return this.crashCallee(one, repliedAt + 1);
    if (way === 'crash-after-response')
      return resumedAt === Infinity ? NO_RESPONSE : this.crash(one.caller, resumedAt + 1);
    if (resumedAt <= repliedAt + 1) return NO_LATENCY;
    if (way === 'crash-before-response') return this.crash(one.caller, repliedAt + 1);
    const lose = (): Choice => this.cut(one.callee, one.caller, repliedAt + 1, resumedAt);
    // A connection would repeat a lost response.
    return hasConnection(one) ? this.reset(one, repliedAt + 1) : lose();
  }

  /** Returns faults with which a postponed request arrives later than at `arrival`, if the limits allow any. */
  extend(one: Occurrence, faults: readonly Fault[], arrival: Micros): readonly Fault[] | undefined {
    const { caller, callee, sentAt } = one;
    const { maxFaults = Infinity, maxDuration } = this.limits;
    const delay = 2 * (arrival - sentAt);
    if (!isProgram(caller)) {
      const choice = this.delay(one, delay);
      return 'code' in choice ? undefined : [choice.fault];
    }
    if (faults.length >= maxFaults || delay > maxDuration) return undefined;
    const window = { at: arrival - 1, for: this.instant };
    if (this.obstacle('partition', [caller, callee], window.at, window.for) !== undefined) return undefined;
    return [...faults, partitionOneWay({ from: [caller.id], to: [callee.id], ...window })];
  }

  /** Returns the first attempt to make a request arrive late. late-request.ts extends it. */
  private holdBack(one: Occurrence): Choice {
    const { caller, callee, timeout } = one;
    const { transport, pooled } = caller.world.network.link(caller, callee).law;
    if (!isProgram(caller) && transport === 'stream' && !pooled)
      return skip('ordered-stream', 'its stream delivers requests in order');
    const delayed = (): Choice =>
      timeout === undefined ? skip('no-timeout', 'it has no timeout') : this.delay(one, timeout);
    const choice = isProgram(caller) ? this.timeOut(one) : delayed();
    return 'code' in choice ? choice : { ...choice, postponed: one };
  }

  private delay({ caller, callee, sentAt }: Occurrence, extra: Micros): Choice {
    if (sentAt === 0) return skip('sent-at-start', 'it is sent before any fault can start');
    if (extra > (this.limits.timing.delay ?? Infinity))
      return skip('excluded', 'the delay that it needs exceeds maxMessageDelay');
    const at = sentAt - 1;
    return (
      this.obstacle('delay', [caller, callee], at, Math.max(extra, this.instant)) ?? {
        fault: linkDelay({ from: [caller.id], to: [callee.id], at, for: this.instant, extra }),
      }
    );
  }

  /** A crash alone may keep every unsynced write. With a torn write, the last one never survives intact. */
  private crashCallee({ callee, hasUnsynced }: Occurrence, at: Micros): Choice {
    const choice = this.crash(callee, at);
    if ('code' in choice || hasUnsynced !== true || callee.used.disk?.crashKeeps !== undefined) return choice;
    const { minDuration, maxFaults } = this.limits;
    if (maxFaults === 1 || this.obstacle('disk', [callee], at, minDuration) !== undefined)
      return { ...choice, note: 'unsynced writes may have survived' };
    return { ...choice, preparation: tornWrite({ node: callee.id, at, for: minDuration }), note: 'with a torn write' };
  }

  /** A brown-out makes an actor reject the request. A program's connection is reset while the request is in flight. */
  private refuse(one: Occurrence): Choice {
    const { callee, sentAt, receivedAt } = one;
    const reset = (receivedAt ?? Infinity) > sentAt + 1 ? this.reset(one, sentAt + 1) : NO_LATENCY;
    if (isProgram(callee)) return reset;
    const at = Math.max(sentAt, (receivedAt ?? 0) - 1);
    const rejection = this.obstacle('load', [callee], at, this.limits.minDuration) ?? {
      fault: brownOut({ node: callee.id, at, for: Math.max(2, this.limits.minDuration), probability: 1 }),
    };
    return firstOf(hasConnection(one) ? [rejection, reset] : [rejection]);
  }

  /** A connection repeats the request after the fault, so the fault must outlast the timeout. A program's is unknown. */
  private timeOut(one: Occurrence): Choice {
    const { caller, callee, timeout, sentAt, receivedAt = sentAt + 1 } = one;
    const at = sentAt + 1;
    if (!hasConnection(one)) return this.cut(caller, callee, at, receivedAt);
    if (timeout === undefined) {
      const choice = this.cutOff(one);
      return 'code' in choice ? choice : { fault: choice.fault, awaited: one };
    }
    const longest = this.longestFrom(at);
    const choice = this.cut(caller, callee, at, at + Math.min(longest - 1, timeout));
    if ('code' in choice || timeout <= longest) return choice;
    return skip('long-timeout', `its timeout of ${durationText(timeout)} is longer than any fault may last`);
  }

  /** Holds back the request and its retries for as long as the limits allow. */
  private cutOff({ caller, callee, sentAt }: Occurrence): Choice {
    const at = sentAt + 1;
    const choice = this.cut(caller, callee, at, at + this.longestFrom(at) - 1);
    return 'code' in choice ? choice : { ...choice, note: `partitioned for ${lengthText(choice.fault)}` };
  }

  private longestFrom(at: Micros): Micros {
    return Math.min(this.limits.maxDuration, this.limits.heal - at);
  }

  /** Drops the messages of a link from `at` up to and including `last`. */
  private cut(from: Node, to: Node, at: Micros, last: Micros): Choice {
    const length = Math.max(this.limits.minDuration, last + 1 - at);
    return (
      this.obstacle('partition', [from, to], at, length) ?? {
        fault: partitionOneWay({ from: [from.id], to: [to.id], at, for: length }),
      }
    );
  }

  private reset({ caller, callee }: Occurrence, at: Micros): Choice {
    return (
      this.obstacle('loss', [caller, callee], at, 0) ?? {
        fault: connectionReset({ from: [caller.id], to: [callee.id], at }),
      }
    );
  }

  private crash(node: Node, at: Micros): Choice {
    const { minDuration, maxConcurrentDown } = this.limits;
    if (maxConcurrentDown === 0 && !this.profile.unrestricted)
      return skip('max-concurrent-down', 'no node may be down (maxConcurrentDown)');
    return this.obstacle('crash', [node], at, minDuration) ?? { fault: crash({ node: node.id, at, for: minDuration }) };
  }

  /** Returns the reason why a fault is not allowed, if there is one. */
  private obstacle(family: FaultFamily, nodes: readonly Node[], at: Micros, length: Micros): SkipReason | undefined {
    const { spare, roles, families, maxFaults, maxDuration, heal } = this.limits;
    for (const { id, role } of nodes) {
      if (spare.has(id)) return skip('spared-node', `${id} is spared`, id);
      if (roles[role]?.includes(family) === false)
        return skip('excluded-role', `the role ${role} gets no ${family} faults`, role);
    }
    if (maxFaults === 0) return skip('max-faults', 'the scenario allows no faults (maxFaults)');
    if (families?.includes(family) === false)
      return skip('excluded-family', `the scenario allows no ${family} faults`, family);
    if (!this.profile.families.includes(family))
      return skip('not-in-profile', `no profile of the search has ${family} faults`, family);
    if (at < this.earliest) return skip('quiet-before', "it occurs only before the scenario's quietBefore");
    if (at + length > heal) return TOO_LATE;
    return length > maxDuration ? skip('max-duration', 'it needs a fault longer than maxDuration') : undefined;
  }
}
