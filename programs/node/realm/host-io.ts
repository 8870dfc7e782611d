/**
 * The last defence of the host: while a machine is current, its sockets, files and processes throw. Only the simulator's own code
 * may use them, as when it reads a program's file.
 */
import { getCallSites } from 'node:util';
import { authorOf, engineSite } from '../../../sim/base/source-line.ts';
import { bindingOf } from './internals.ts';
import { replaceMethod } from './replace.ts';
import { currentMachine } from './turn.ts';
import { CANNOT_RUN } from '../../os/base/refusals.ts';

/** Node's modules that only pass a call on to a binding. */
const PLUMBING =
  /^node:(fs|net|dgram|dns|child_process|internal\/(fs|modules|util|errors|child_process|dns|bootstrap)\b)/;
const MAX_FRAMES = 40;
const SITE = engineSite();

function isOfSimulator(): boolean {
  // The first two frames are this function and the replacement.
  const caller = getCallSites(MAX_FRAMES, { sourceMap: false })
    .slice(2)
    .find(({ scriptName }) => scriptName !== '' && !PLUMBING.test(scriptName));
  return caller !== undefined && authorOf(caller.scriptName, SITE) === 'orrery';
}

function guard(owner: object, names: RegExp, what: string): void {
  for (const name of Object.getOwnPropertyNames(owner).filter((one) => names.test(one)))
    replaceMethod(
      owner,
      name,
      (original) =>
        function (this: unknown, ...args: unknown[]) {
          if (currentMachine() === undefined || isOfSimulator()) return original.apply(this, args);
          const message = `an access to ${what} of the host through Node's internals ${CANNOT_RUN}: use Node's public modules`;
          (currentMachine() as { machine?: { refused(message: string): void } }).machine?.refused(message);
          throw Object.assign(new Error(message), { code: 'ERR_ORRERY_UNSUPPORTED' });
        },
    );
}

type Classes = Readonly<Record<string, { readonly prototype: object }>>;

const prototypeOf = (binding: string, name: string): object => bindingOf<Classes>(binding)[name]?.prototype ?? {};

/** Call it once per thread. */
export function guardHostIo(): void {
  guard(bindingOf('fs'), /^[a-z]/, 'a file');
  guard(bindingOf('fs_dir'), /^opendir/, 'a file');
  guard(prototypeOf('fs_event_wrap', 'FSEvent'), /^start$/, 'a file');
  for (const [binding, name] of Object.entries({ tcp_wrap: 'TCP', pipe_wrap: 'Pipe', udp_wrap: 'UDP' }))
    guard(prototypeOf(binding, name), /^(bind|connect|listen|open|send)6?$/, 'a socket');
  guard(bindingOf('cares_wrap'), /^get(addr|name)info$/, 'the resolver');
  guard(prototypeOf('cares_wrap', 'ChannelWrap'), /^(query|getHost)/, 'the resolver');
  guard(prototypeOf('process_wrap', 'Process'), /^spawn$/, 'a process');
  guard(bindingOf('spawn_sync'), /^spawn$/, 'a process');
}
