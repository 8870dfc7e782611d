/** The ways to send the requests of a script: alone, in turn, or with one call of the first held during the second. */
import type { Micros } from '../../sim/index.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import type { Exchange } from '../clients/sessions/exchange.ts';
import { SECOND } from '../clients/sessions/session.ts';
import { startTask, type Task } from '../clients/sessions/task.ts';
import type { GateAction, GatedCall, Trap } from '../calls/gate-types.ts';
import { addressOf, isEffect, isNamed } from './calls.ts';
import { QUIET, type Acted, type Execution, type Lab } from './lab.ts';
import type { Outcome } from './outcomes.ts';
import type { CallAddress, Case, Script } from './plan.ts';
import { needsFirst } from './scripts.ts';

/** A longer hold would cause timeouts, which are faults. */
const MAX_HOLD: Micros = 1.5 * SECOND;
const MIN_HOLD: Micros = 150_000;

/** In lockstep, the time in which both requests reach their next calls, and that in which the released calls pass. */
const ROUND = { gather: 20_000, pass: 20 };

interface Sent {
  isDone: boolean;
  exchange?: Exchange | undefined;
}

function begin(task: Task<Exchange | undefined>): Sent {
  const sent: Sent = { isDone: false };
  startTask(task, (exchange) => Object.assign(sent, { isDone: true, exchange }));
  return sent;
}

function* until(lab: Lab, isMet: () => boolean, patience: Micros): Task {
  const deadline = lab.world.now + patience;
  for (let pause = 1000; !isMet() && lab.world.now < deadline; pause = Math.min(1.5 * pause, 50_000))
    yield* lab.sleep(pause);
}

export function trapAt(lab: Lab, action: GateAction, address: CallAddress): Trap {
  let count = 0;
  return lab.gate.trap(action, (call) => isNamed(call, address) && lab.isWork(call) && ++count === address.nth);
}

/** A concurrent request cannot have the cookies from the other's response, so the same request in turn has none either. */
function sendSecond(lab: Lab, script: Script, isSpread: boolean): Task<Exchange | undefined> {
  if (!needsFirst(script) && script.read === undefined) lab.restoreCookies();
  return lab.send(script.b === 'same' ? script.a : (script.b as SequenceStep), Number(isSpread), needsFirst(script));
}

export const alone = (lab: Lab, a: SequenceStep): Task<Execution> =>
  lab.execute(function* () {
    return { exchanges: [yield* lab.send(a)] };
  }, lab.quietAfter(a));

/** Sends a request alone, and returns the data before each effect of it and of its job. */
export function* statesDuring(lab: Lab, a: SequenceStep, effects: number): Task<Outcome[]> {
  const { states } = yield* lab.execute(function* () {
    const { date } = lab;
    const holdNext = (): Trap => lab.gate.trap('hold', (call) => isEffect(call) && lab.isWork(call));
    const seen: Outcome[] = [];
    let trap = holdNext();
    const sent = begin(lab.send(a));
    const isHeld = (): boolean => trap.caught !== undefined;
    while (seen.length < effects) {
      yield* until(lab, () => isHeld() || sent.isDone, Infinity);
      yield* until(lab, isHeld, lab.timeUntilJob + 2 * lab.quietAfter(a));
      if (!isHeld()) break;
      seen.push(lab.observe(date));
      trap.release();
      trap = holdNext();
    }
    trap.release();
    yield* until(lab, () => sent.isDone, Infinity);
    return { exchanges: [sent.exchange], states: seen };
  }, lab.quietAfter(a));
  return states;
}

/** Unless it `waits`, the second request does not wait for the background work of the first. */
export const inTurn = (lab: Lab, script: Script, isSpread = false, waits = true): Task<Execution> =>
  lab.execute(
    function* () {
      const first = yield* lab.send(script.a);
      if (waits) yield* lab.settle(lab.quietAfter(script.a));
      return { exchanges: [first, yield* sendSecond(lab, script, isSpread)] };
    },
    lab.quietAfter(script.a, script.b),
  );

/** Returns the time after which a request that has taken this long alone is taken to be blocked. */
export const holdFor = (exchange: Exchange | undefined): Micros =>
  Math.min(MAX_HOLD, MIN_HOLD + 2 * Math.round((exchange?.end ?? 0) - (exchange?.start ?? 0)));

/**
 * Returns how to stop a request before one of its calls. The requests of one instance share their connection to Redis,
 * so a call that is held there would stop them all. The response to the call before it is held instead.
 */
export function stopBefore(
  lab: Lab,
  call: GatedCall,
  calls: readonly GatedCall[],
  isSpread: boolean,
): Pick<Case, 'action' | 'at'> {
  const previous = calls[calls.indexOf(call) - 1];
  const isShared = !isSpread && lab.isToKeys(call) && previous?.from === call.from && !lab.isToKeys(previous);
  return isShared && call.at - previous.at < QUIET
    ? { action: 'hold reply', at: addressOf(previous, calls) }
    : { action: 'hold', at: addressOf(call, calls) };
}

/**
 * Holds the next calls of both requests and releases them together, again and again. Requests that share a connection
 * cannot overtake each other on it, but in this way both read before either writes. Returns the time of the first release.
 */
function* advanceInLockstep(lab: Lab, held: Trap, requests: readonly Sent[]): Task<Micros> {
  const start = lab.world.now;
  while (requests.every(({ isDone }) => !isDone) && lab.world.now < start + MAX_HOLD) {
    const traps = requests.map(() => lab.gate.trap('hold', (call) => !call.isToProgram && lab.isWork(call)));
    yield* lab.sleep(ROUND.gather);
    for (const trap of [held, ...traps]) trap.release();
    yield* lab.sleep(ROUND.pass);
  }
  return start + ROUND.gather;
}

/** Holds a call of `a` or of its job, sends `b` until it has ended or is blocked, and releases the call. */
export function* preempt(
  lab: Lab,
  { script, action = 'hold', at, isSpread = false, isLockstep, patience = MIN_HOLD }: Case,
): Task<Acted> {
  const trap = trapAt(lab, action, at as CallAddress);
  const first = begin(lab.send(script.a));
  const isHeld = (): boolean => trap.caught !== undefined;
  yield* until(lab, () => isHeld() || first.isDone, Infinity);
  yield* until(lab, isHeld, lab.timeUntilJob + 2 * lab.quietAfter(script.a));
  if (!isHeld()) trap.release();
  // If the held call is a job's, the response may be on its way.
  yield* until(lab, () => first.isDone, needsFirst(script) ? MIN_HOLD : 5000);
  const second: Sent =
    needsFirst(script) && !first.isDone ? { isDone: true } : begin(sendSecond(lab, script, isSpread));
  const firstRelease = isLockstep && (yield* advanceInLockstep(lab, trap, [first, second]));
  yield* until(lab, () => second.isDone, patience);
  const quiet = lab.quietAfter(script.b === 'same' ? script.a : script.b);
  if (first.isDone && second.isDone && quiet > QUIET) yield* lab.sleep(Math.min(quiet, MAX_HOLD));
  const releasedAt = firstRelease ?? lab.world.now;
  trap.release();
  yield* until(lab, () => first.isDone && second.isDone, Infinity);
  return { exchanges: [first.exchange, second.exchange], caught: trap.caught, releasedAt };
}

/** Returns the calls of a lone request that its response does not wait for. */
export function backgroundOf({ calls, exchanges: [exchange] }: Execution): GatedCall[] {
  const end = exchange?.end ?? Infinity;
  const early = calls.filter(({ at }) => at < end);
  // A worker may start before the response has arrived. It is a program that no other has called.
  const onPath = new Set([early[0]?.from, ...early.filter(({ isToProgram }) => isToProgram).map(({ to }) => to)]);
  return calls.filter(({ from, repliedAt = Infinity }) => repliedAt >= end || !onPath.has(from));
}
