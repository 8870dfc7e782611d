/** Explains why the target of a load generator never accepted a connection. */
import { asWarning } from '../../../sim/base/diagnostics/warning.ts';
import { SET_UP_PROBLEMS, type ReportsSetUp, type Verdict, type World } from '../../../sim/internal.ts';
import { CANNOT_RUN } from '../../os/base/refusals.ts';
import type { ProgramState } from '../../os/machine/state.ts';

const MAX_LINES = 4;
const MAX_LENGTH = 200;
/** The name of an environment variable, as opposed to an error code. */
export const VARIABLE: RegExp = /\b(?!ERR_|MODULE_NOT_FOUND)[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b/;

type Reason = Required<Pick<Verdict, 'message' | 'setUp'>>;

export function whyUnreachable({ host, hostname, port, protocol }: URL, { nodes }: World): Reason {
  const because = (text: string, setUp: Reason['setUp'] = {}): Reason => ({
    message: `${host} accepted no connection${text}`,
    setUp,
  });
  const node = nodes.find(({ id }) => [hostname, `${hostname}-1`].includes(id.toLowerCase()));
  if (node === undefined) return because('');
  const { ports = [], output = [], exitCode = null } = (node.state ?? {}) as Partial<ProgramState>;
  if (ports.includes(Number(port || (protocol === 'https:' ? 443 : 80))))
    return because(', although the program listens on that port. It must listen on 0.0.0.0, not on localhost');
  if (ports.length > 0) return because(`: the program listens on port ${ports.join(' and ')}`, { ports: [...ports] });
  const lines = output.map((line) => line.trim().slice(0, MAX_LENGTH)).filter((line) => /^(?!at ).*[a-z]/i.test(line));
  const exit = node.state === undefined ? undefined : node.actor.spec.inventory?.(node.state)['exits']?.[0];
  const ending = exit?.replace(/^\d+us /, '') ?? (exitCode === null ? undefined : `code ${exitCode}`);
  const what = ending === undefined ? 'listens on no port' : `exited with ${ending}`;
  const { warnings = [] } = (node.actor.spec as Partial<ReportsSetUp>)[SET_UP_PROBLEMS]?.() ?? {};
  // Frameworks log a plug-in that has failed to load and carry on, so their last output does not show the cause.
  const refusal = warnings.map(asWarning).findLast(({ code }) => code === 'unsupported-feature')?.advice;
  const cause = refusal === undefined || ending?.includes(CANNOT_RUN) ? '' : `. It got this error: ${refusal}`;
  // An exit has the last message, but the variables that a program lacks are often in an earlier one.
  const isNew = (line: string): boolean => !ending?.includes(':') || (VARIABLE.test(line) && !ending.includes(line));
  const last = [...new Set(lines)].filter(isNew).slice(-MAX_LINES);
  const printed = last.length === 0 ? '' : `. Its last output: ${last.join(' | ')}`;
  return because(`: the program ${what}${cause}${printed}`, refusal === undefined || cause === '' ? {} : { refusal });
}
