/** `poll_oneoff`, which waits for descriptors and timeouts. */
import { ERRNO } from './abi.ts';
import { isClock, type Clock } from './clock.ts';
import type { Call, WasiContext } from './descriptor.ts';

const SUBSCRIPTION_SIZE = 48;
const EVENT_SIZE = 32;
const CLOCK = 0;
const READ = 1;
const WRITE = 2;
const ABSOLUTE = 1;
const NOT_READY = -1;

/** A process has one thread, so it has at most one poll in progress. */
export function pollCall(context: WasiContext, clock: Clock): Call {
  const { memory, descriptors } = context;
  let subscriptions = 0;
  let events = 0;
  let count = 0;
  let result = 0;
  /** The due time of each subscription to a clock. */
  const deadlines: number[] = [];

  /** Returns the error of a subscription's event, which is usually 0, or NOT_READY. */
  const statusOf = (i: number): number => {
    const at = subscriptions + i * SUBSCRIPTION_SIZE;
    const type = memory.u8(at + 8);
    const id = memory.u32(at + 16);
    if (type === CLOCK) return !isClock(id) ? ERRNO.EINVAL : (deadlines[i] as number) <= clock.now ? 0 : NOT_READY;
    const descriptor = descriptors.get(id);
    if (descriptor === undefined) return ERRNO.EBADF;
    return (type === READ ? descriptor.isReadable() : descriptor.isWritable()) ? 0 : NOT_READY;
  };
  const isReady = (): boolean => {
    for (let i = 0; i < count; i++) if (statusOf(i) !== NOT_READY) return true;
    return false;
  };
  const report = (): number => {
    let ready = 0;
    for (let i = 0; i < count; i++) {
      const status = statusOf(i);
      if (status === NOT_READY) continue;
      const from = subscriptions + i * SUBSCRIPTION_SIZE;
      const to = events + ready++ * EVENT_SIZE;
      memory.setU32(to, memory.u32(from));
      memory.setU32(to + 4, memory.u32(from + 4));
      memory.setU64(to + 8, status + memory.u8(from + 8) * 65_536);
      // The number of bytes is a lower bound.
      memory.setU64(to + 16, 1);
      memory.setU64(to + 24, 0);
    }
    return memory.setU32(result, ready);
  };

  return (given: number, output: number, length: number, answer: number) => {
    if (length <= 0 || length > memory.bytes.length / SUBSCRIPTION_SIZE) return ERRNO.EINVAL;
    subscriptions = memory.check(given, length * SUBSCRIPTION_SIZE);
    events = output;
    count = length;
    result = answer;
    let due = Infinity;
    for (let i = 0, at = subscriptions; i < count; i++, at += SUBSCRIPTION_SIZE) {
      const type = memory.u8(at + 8);
      if (type > WRITE) return ERRNO.EINVAL;
      const isAbsolute = (memory.u8(at + 40) & ABSOLUTE) !== 0;
      deadlines[i] = type === CLOCK ? clock.dueOf(memory.u32(at + 16), memory.u64(at + 24), isAbsolute) : Infinity;
      due = Math.min(due, deadlines[i] as number);
    }
    return isReady() ? report() : context.wait(isReady, report, due);
  };
}
