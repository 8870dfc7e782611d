/** Node's `net`, `dgram`, `dns`, `http` and `fetch`. */
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { namesBinding } from './dns-binding.ts';
import { httpBinding } from './http-binding.ts';
import { jsStreamBinding } from './js-stream-binding.ts';
import type { NetworkStack } from './stack.ts';
import { streamBinding } from './stream-handle.ts';
import { tcpBindings } from './tcp-binding.ts';
import { udpBinding } from './udp.ts';

const FRESH = [
  ...['internal/stream_base_commons', 'net', 'internal/js_stream_socket', 'dgram', 'internal/dgram'],
  ...['dns', 'dns/promises', 'internal/dns/utils', 'internal/dns/promises', 'internal/dns/callback_resolver'],
  ...['internal/http', 'http', '_http_agent', '_http_client', '_http_common', '_http_incoming', '_http_outgoing'],
  ...['_http_server', 'internal/deps/undici/undici'],
];

const FROM_UNDICI = [
  'Headers',
  'Request',
  'Response',
  'FormData',
  'WebSocket',
  'MessageEvent',
  'CloseEvent',
  'EventSource',
];

export function networkFeature(thread: Thread, stack: NetworkStack): Feature {
  const undici = (name: string): unknown => thread.library('internal/deps/undici/undici')[name];
  return {
    fresh: FRESH,
    bindings: {
      ...tcpBindings(thread, stack),
      stream_wrap: streamBinding,
      js_stream: () => jsStreamBinding(thread),
      udp_wrap: () => udpBinding(thread, stack.udp),
      cares_wrap: () => namesBinding(thread, stack),
      http_parser: () => httpBinding(thread.loop),
    },
    install() {
      // undici is loaded on first use, because that takes as long as loading everything else.
      for (const name of FROM_UNDICI) lazyGlobal(thread, name, () => undici(name));
      thread.globals['fetch'] = function fetch(input: unknown, init: unknown = undefined): unknown {
        return (undici('fetch') as (...args: unknown[]) => unknown)(input, init);
      };
    },
  };
}
