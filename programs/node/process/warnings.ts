/** Process warnings. Node's own printer is not used, because it follows the command line of the host. */
import type { Thread } from '../runtime/thread.ts';
import { flagsOf } from './flags.ts';

type Warning = Error & { readonly code?: string; readonly detail?: unknown };

/** The properties of `process` that a command-line flag sets. */
const PROPERTIES: Readonly<Record<string, string>> = {
  '--no-deprecation': 'noDeprecation',
  '--throw-deprecation': 'throwDeprecation',
  '--trace-deprecation': 'traceDeprecation',
  '--trace-warnings': 'traceProcessWarnings',
  '--no-warnings': 'noProcessWarnings',
};

export function installWarnings(thread: Thread): void {
  const process = thread.process as unknown as NodeJS.Process & Record<string, unknown>;
  const flags = flagsOf(thread);
  for (const flag of flags) if (Object.hasOwn(PROPERTIES, flag)) process[PROPERTIES[flag] as string] = true;
  process.emitWarning = thread.library('internal/process/warning')['emitWarning'] as typeof process.emitWarning;
  if (process['noProcessWarnings'] === true || process.env['NODE_NO_WARNINGS'] === '1') return;
  const disabled = flags.filter((_, i) => flags[i - 1] === '--disable-warning');
  let hasHinted = false;
  process.on('warning', function onWarning(warning: Warning) {
    if (!(warning instanceof Error) || disabled.includes(warning.name) || disabled.includes(warning.code ?? '')) return;
    const isDeprecation = warning.name === 'DeprecationWarning';
    if (isDeprecation && process.noDeprecation) return;
    const isTraced = Boolean(process['traceProcessWarnings'] || (isDeprecation && process.traceDeprecation));
    const summary = typeof warning.toString === 'function' ? `${warning}` : Error.prototype.toString.call(warning);
    const code = warning.code ? `[${warning.code}] ` : '';
    const lines = [`(node:${process.pid}) ${code}${(isTraced && warning.stack) || summary}`];
    if (typeof warning.detail === 'string') lines.push(warning.detail);
    const flag = isDeprecation ? '--trace-deprecation' : '--trace-warnings';
    if (!isTraced && !hasHinted) lines.push(`(Use \`node ${flag} ...\` to show where the warning was created)`);
    hasHinted ||= !isTraced;
    process.stderr.write(`${lines.join('\n')}\n`);
  });
}
