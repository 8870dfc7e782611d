/**
 * The parts of Node that all machines may share with the host, because they only compute. A release of Node can add or move any
 * module, so one that is not listed is evaluated for each machine, and a binding that is not listed is refused.
 */
import { bindingOf } from '../realm/internals.ts';
import { refusal } from '../runtime/unsupported.ts';
import { wordList } from '../../../sim/base/word-list.ts';

/** Native code, `util.types` and `structuredClone` know only one set of the classes of keys and certificates. */
export const SHARED_MODULES: ReadonlySet<string> = new Set(
  wordList(`
  assert assert/strict events querystring sea stream stream/consumers stream/promises string_decoder util/types
  internal/assert internal/async_context_frame internal/async_hooks internal/blob internal/blocklist
  internal/buffer internal/cli_table internal/constants internal/crypto/util internal/crypto/webidl
  internal/crypto/x509 internal/deps/minimatch/index internal/encoding internal/errors internal/event_target
  internal/events/abort_listener internal/events/symbols internal/freelist internal/linkedlist internal/mime
  internal/net internal/priority_queue internal/process/permission internal/process/task_queues
  internal/process/worker_thread_only internal/querystring internal/readline/callbacks internal/readline/promises
  internal/readline/utils internal/socketaddress internal/source_map/source_map_cache internal/streams/destroy
  internal/streams/iter/pull internal/streams/iter/utils internal/streams/lazy_transform internal/streams/state
  internal/streams/utils internal/trace_events internal/trace_events_async_hooks internal/util/comparisons
  internal/util/diff internal/util/inspect internal/util/parse_args/parse_args internal/util/trace_sigint
  internal/util/types internal/util/wrapped_function internal/v8/startup_snapshot internal/validators internal/vm
  internal/webstreams/adapters internal/webstreams/encoding internal/webstreams/queuingstrategies
  internal/webstreams/readablestream internal/webstreams/transformstream internal/webstreams/util
  internal/webstreams/writablestream internal/worker internal/worker/js_transferable
  internal/async_local_storage/async_context_frame internal/async_local_storage/run_scope internal/crypto/hashnames
  internal/data_url
`),
);

/** Node's library reads only constants and the console's hooks from `inspector` and `worker`. */
const SHARED_BINDINGS = new Set(
  wordList(`
  async_wrap blob buffer config encoding_binding errors icu inspector options symbols task_queue types url url_pattern util worker
`),
);

/** These functions of other bindings only compute. */
const SHARED_FUNCTIONS = new Set(['process_wrap.getEnvPairs']);

/** Returns a binding that no feature simulates. A module may import a refused one, but a call of its functions throws. */
export function sharedBinding(name: string): object {
  if (SHARED_BINDINGS.has(name)) return bindingOf(name);
  const refused = (member: string): unknown =>
    function () {
      throw refusal(`Node's binding ${name}.${member}`, 'use a feature that Orrery simulates');
    };
  const members = Object.entries(bindingOf(name));
  const isShared = (member: string, value: unknown): boolean =>
    typeof value !== 'function' || SHARED_FUNCTIONS.has(`${name}.${member}`);
  return Object.fromEntries(
    members.map(([member, value]) => [member, isShared(member, value) ? value : refused(member)]),
  );
}
