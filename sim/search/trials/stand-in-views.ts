/** Evaluates a check as if some nodes were gone, or had the state of a peer. */
import type { Micros } from '../../base/time.ts';
import type { Check, CheckRun, NodeView, RunView } from '../../check/core/check.ts';
import type { Verdict } from '../../check/core/verdict.ts';

/** By the name of each replaced node, the peer whose state it shows. Without a peer, the node appears to be gone. */
export type StandIns = ReadonlyMap<string, string | undefined>;

/** The stand-ins apply from the time `from` on. */
function viewWith(view: RunView, standIns: StandIns, from: Micros): RunView {
  const shown = view.nodes.map((node): NodeView => {
    if (!standIns.has(node.id)) return node;
    const peer = standIns.get(node.id);
    const source = peer === undefined ? { status: 'gone', phase: 'gone', state: undefined } : view.node(peer);
    const field = (key: 'status' | 'phase' | 'state'): PropertyDescriptor => ({
      get: () => (view.now < from ? node : source)[key],
    });
    return Object.create(node, { status: field('status'), phase: field('phase'), state: field('state') });
  });
  const byId = new Map(shown.map((node) => [node.id, node]));
  return Object.create(view, {
    nodes: { value: shown },
    node: { value: (ref: string) => byId.get(view.node(ref).id) },
  });
}

/** Returns a copy of a check under another name. It is violated if it throws, as it may for a node that it expects to be up. */
export function withStandIns(check: Check, name: string, standIns: StandIns, from: Micros): Check {
  const thrown: Verdict = { check: name, kind: check.kind, status: 'violated', message: 'the check threw' };
  return {
    ...check,
    name,
    id: name,
    begin(view): CheckRun {
      const run = check.begin(viewWith(view, standIns, from));
      let hasThrown = false;
      const tolerating = <T>(act: () => T): T | undefined => {
        try {
          return hasThrown ? undefined : act();
        } catch {
          hasThrown = true;
          return undefined;
        }
      };
      return {
        handled: (node) => tolerating(() => run.handled?.(node)),
        disturbed: () => tolerating(() => run.disturbed?.()),
        finish: () => ({ ...(tolerating(() => run.finish()) ?? thrown), check: name }),
      };
    },
  };
}
