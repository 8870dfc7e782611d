/** Node's `net`, `dgram`, `dns`, `http` and `fetch`. */
import { reusableModule } from '../library/reusable.ts';
import { modulesBelow } from '../realm/internals.ts';
import { noteFetch } from '../runtime/probes.ts';
import { lazyGlobal, type Exports, type Feature, type Thread } from '../runtime/thread.ts';
import { dnsBinding } from './dns-binding.ts';
import { httpBinding } from './http-binding.ts';
import { jsStreamBinding } from './js-stream-binding.ts';
import { pipeBinding } from './pipe-binding.ts';
import { Sockets } from './socket-handle.ts';
import type { NetworkStack } from '../../os/network/stack.ts';
import { streamBinding } from './stream-handle.ts';
import { tcpBinding } from './tcp-binding.ts';
import { udpBinding } from './udp-binding.ts';

/** Later releases of Node 26 have moved the `_http_` modules to this folder, and keep their names as aliases. */
const MOVED = 'internal/http/';

let incomingMessages: ((thread: Thread) => Exports) | undefined;

function incomingOf(thread: Thread): Exports {
  incomingMessages ??= reusableModule(modulesBelow(MOVED).length > 0 ? `${MOVED}incoming` : '_http_incoming');
  return incomingMessages(thread);
}

const FROM_UNDICI = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'MessageEvent',
  'CloseEvent',
  'ErrorEvent',
  'EventSource',
];

export function networkFeature(thread: Thread, stack: NetworkStack): Feature {
  const undici = (name: string): unknown => thread.library('internal/deps/undici/undici')[name];
  let shared: Sockets | undefined;
  const sockets = (): Sockets => (shared ??= new Sockets(thread, stack));
  return {
    modules: { _http_incoming: () => incomingOf(thread) },
    bindings: {
      // Node does not have this binding. It lets other features list the open handles.
      orrery_sockets: sockets,
      tcp_wrap: () => tcpBinding(sockets()),
      pipe_wrap: () => pipeBinding(sockets()),
      stream_wrap: streamBinding,
      js_stream: () => jsStreamBinding(thread),
      udp_wrap: () => udpBinding(sockets()),
      cares_wrap: () => dnsBinding(sockets()),
      http_parser: () => httpBinding(thread),
    },
    // Node calls this during its own start-up. It sets the default order of addresses.
    loaded: { 'internal/dns/utils': (exports) => (exports['initializeDns'] as () => void)() },
    install() {
      // undici is loaded on first use, because that takes as long as loading everything else.
      for (const name of FROM_UNDICI) lazyGlobal(thread, name, () => undici(name));
      thread.globals['fetch'] = function fetch(input: unknown, init: unknown = undefined): unknown {
        noteFetch(thread, input);
        return (undici('fetch') as (...args: unknown[]) => unknown)(input, init);
      };
    },
  };
}
