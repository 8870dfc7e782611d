/** Node's modules with I/O, in a form that code can import and cannot call during a run. */
import { activeHost, nodeModule } from './calls.ts';

const WITH_IO =
  /^(_http_|_tls_)|^(child_process|cluster|dgram|dns|fs|http2?|https|inspector|net|repl|sqlite|test|tls|trace_events|wasi|worker_threads)(\/|$)/;
/** The functions of those modules that only compute. */
const COMPUTING = /^(isIP|validateHeader|MessageChannel|MessagePort|receiveMessageOnPort)/;

export const AS_PROGRAM = 'run code that needs it as a program with machines()';

/** `id` is the name of a module without `node:`. */
export const hasIo = (id: string): boolean => WITH_IO.test(id);

/** Returns a function that works as usual while a package loads, and throws during a run. */
function outsideRuns(name: string, original: () => unknown): unknown {
  const reject = (): void => {
    const host = activeHost();
    if (host === undefined) return;
    const loop = host.node?.eventLoop;
    if (loop !== undefined) throw loop.rejectIo(`${name}()`);
    // A library may catch the error and carry on.
    host.dropped.note('I/O');
    throw new Error(
      `${name}() is real I/O, which a simulation cannot do: pass the library a transport or store that uses ctx, or ${AS_PROGRAM}`,
    );
  };
  return new Proxy(original, {
    apply: (...call) => (reject(), Reflect.apply(...call)),
    construct: (...call) => (reject(), Reflect.construct(...call)),
  });
}

export function withoutIo(id: string): object {
  const module = nodeModule(`node:${id}`) as Readonly<Record<string, unknown>>;
  const members = Object.keys(module).map((key) => {
    if (key === 'promises') return [key, withoutIo(`${id}/promises`)];
    const member = module[key];
    const isKept = typeof member !== 'function' || COMPUTING.test(key);
    return [key, isKept ? member : outsideRuns(`${id}.${key}`, member as () => unknown)];
  });
  return Object.fromEntries(members);
}
