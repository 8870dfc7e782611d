/** Replaces `internalBinding('messaging')`, on which Node builds `MessagePort` and `BroadcastChannel`. */
import { bindingOf } from '../realm/internals.ts';
import type { ProcessServices, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { Endpoint } from './endpoint.ts';
import { makeChannel, Port, portOf } from './port.ts';

const typeError = (code: string, message: string): Error => Object.assign(new TypeError(message), { code });

const isIterable = (value: unknown): value is Iterable<unknown> =>
  typeof value === 'object' && typeof (value as Partial<Iterable<unknown>> | null)?.[Symbol.iterator] === 'function';

/** Reads the second argument of `postMessage`, which is a list or has one as `transfer`. */
export function transferListOf(options: unknown): readonly unknown[] {
  if (options === undefined || options === null) return [];
  const read = (list: unknown, name: string): readonly unknown[] => {
    if (isIterable(list)) return [...list];
    throw typeError('ERR_INVALID_ARG_TYPE', `Optional ${name} argument must be an iterable`);
  };
  if (typeof options !== 'object' || isIterable(options)) return read(options, 'transferList');
  const { transfer = [] } = options as { readonly transfer?: unknown };
  return read(transfer, 'options.transfer');
}

function checked(value: unknown): Port {
  const port = portOf(value);
  if (port !== undefined) return port;
  throw typeError('ERR_INVALID_ARG_TYPE', 'The "port" argument must be a MessagePort instance');
}

const PORT_METHODS = {
  postMessage(...args: unknown[]): unknown {
    if (args.length === 0) throw typeError('ERR_MISSING_ARGS', 'Not enough arguments to MessagePort.postMessage');
    return checked(this).post(args[0], transferListOf(args[1]));
  },
  start(): void {
    checked(this).setStarted(true);
  },
  close(): void {
    checked(this).close();
  },
  drain(): void {
    while (checked(this).emitNext());
  },
  ref(): void {
    checked(this).setReferenced(true);
  },
  unref(): void {
    checked(this).setReferenced(false);
  },
  hasRef(): boolean | undefined {
    const { state, isReferenced } = checked(this);
    return state === 'closed' ? undefined : isReferenced;
  },
};

/** The broadcast channels of each process, by name. */
const broadcasts = new WeakMap<ProcessServices, Map<string, Set<Endpoint>>>();

function joinBroadcast(thread: Thread, name: string): object {
  const groups = broadcasts.get(thread.owner) ?? new Map<string, Set<Endpoint>>();
  const group = groups.get(name) ?? new Set();
  broadcasts.set(thread.owner, groups.set(name, group));
  return new Port(thread, new Endpoint(group, true)).object;
}

export function messagingBinding(thread: Thread): object {
  const { no_message_symbol: none } = bindingOf<{ readonly no_message_symbol: symbol }>('symbols');
  function MessagePort(): never {
    throw typeError('ERR_CONSTRUCT_CALL_INVALID', 'Constructor cannot be called');
  }
  Object.assign(MessagePort.prototype as object, PORT_METHODS);
  function MessageChannel(this: object): void {
    if (new.target === undefined)
      throw typeError('ERR_CONSTRUCT_CALL_REQUIRED', 'Cannot call constructor without `new`');
    const [first, second] = makeChannel(thread);
    Object.assign(this, { port1: first.object, port2: second.object });
  }
  return {
    ...bindingOf('messaging'),
    MessagePort,
    MessageChannel,
    broadcastChannel: (name: string) => joinBroadcast(thread, name),
    checkMessagePort: (value: unknown) => portOf(value) !== undefined,
    stopMessagePort: (port: object) => checked(port).setStarted(false),
    drainMessagePort: (port: object) => PORT_METHODS.drain.call(port),
    receiveMessageOnPort: (port: unknown) => (checked(port).take() ?? { value: none }).value,
    moveMessagePortToContext() {
      throw refusal('worker_threads.moveMessagePortToContext', 'pass the port itself to the context');
    },
  };
}
