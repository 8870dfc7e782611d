/**
 * Adds the caller's view of each call to the trace, and so to the log. It covers what the network does not show:
 * encrypted requests, those that never arrived, and source lines.
 */
import { SERVICE_NAME, type World } from '../../sim/internal.ts';
import type { ProgramCall, SourceFrame } from '../../sim/trace/call-log.ts';

type Node = ReturnType<World['named']>;

const MAX_TEXT = 4_096;

/** A service adds the response itself. */
const isToService = ({ world }: Node, { to }: ProgramCall): boolean => SERVICE_NAME in world.named(to).actor.spec;

export function note(node: Node, stage: string | undefined, text: string): void {
  node.world.trace?.at('note', node, text, node.world.queue.currentCause, stage);
}

export function noteCall(node: Node, call: ProgramCall, frame: SourceFrame | undefined, whole?: string): void {
  const { kind, to, name, text = name } = call;
  if (kind !== 'request') return;
  const owner = frame?.package === undefined ? '' : ` (${frame.package})`;
  const place = frame === undefined ? '' : ` at ${frame.file}:${frame.line}${owner}`;
  note(node, 'call', `→ ${to} ${whole?.slice(0, MAX_TEXT) ?? text}${place}`);
}

export function noteEnd(node: Node, call: ProgramCall): void {
  const { kind, to, name, text = name, outcome, reason = outcome, result } = call;
  if (outcome === 'reset' || outcome === 'abandoned') note(node, 'failed', `✗ ${to} ${text}: no response (${reason})`);
  else if (kind === 'request' && !isToService(node, call))
    note(node, 'return', `← ${to} ${name}: ${result ?? outcome}`);
}
