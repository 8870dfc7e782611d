/** Recognises the moments at which a program has made one durable write for a request, and starts another. */
import type { Node } from '../../world/nodes/node.ts';
import type { Action } from '../../world/recording/steps.ts';

export class WriteGaps {
  /** The last durable write of each program since it received a request. */
  private readonly written = new Map<Node, string>();

  /** Returns the names of both writes if the action starts the second one. */
  observe(node: Node, { verb, name, call }: Action): string | undefined {
    const { written } = this;
    if (call === undefined) return undefined;
    if (verb === 'receives') written.delete(node);
    const access = verb === 'resumes' || verb === 'sends' ? call.access?.() : undefined;
    if (access === undefined || access.writes.length === 0) return undefined;
    if (verb === 'resumes') {
      if (!access.isPending) written.set(node, name === 'COMMIT' ? (call.detail ?? name) : name);
      return undefined;
    }
    const first = written.get(node);
    written.delete(node);
    return first && `${first}, ${name}`;
  }
}
