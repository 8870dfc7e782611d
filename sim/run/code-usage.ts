/** How a run has used the code of custom nodes, apart from its lines. */
import { Attachment } from '../base/attachment.ts';
import { byName } from '../base/by-name.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';

export interface CodeUsage {
  /** For each custom role and handler, the number of runs in which it got a message. Absent without custom nodes. */
  readonly handlers?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** For each unset option, the number of runs in which the code used the API of which it would try more. */
  readonly unsetOptions?: Readonly<Record<string, number>>;
}

/** The key is a result's counts of messages, which its copies share, even those with other verdicts. */
const usages = new Attachment<RunResult['network'], CodeUsage>();

/** Prepares `codeUsageOf` for a finished run. */
export function keepCodeUsage({ network }: RunResult, { guards, nodes, messages }: World): void {
  if (guards.host?.isBesidePrograms !== false) return;
  const handlers = byName<Record<string, number>>();
  for (const { guard, actor, role } of nodes) {
    if (guard === undefined) continue;
    const ofRole = (handlers[role] ??= byName());
    if (guard.extendsModel) continue;
    const { on, flows } = actor.spec;
    const received = new Set(messages.names.filter((_, number) => guard.received[number]));
    for (const name of [...Object.keys({ ...on, ...flows }), ...guard.listened])
      ofRole[name] = Number(received.has(name));
  }
  const unsetOptions = Object.fromEntries([...guards.unsetOptions].map((option) => [option, 1]));
  usages.set(network, { handlers, ...(guards.unsetOptions.size > 0 && { unsetOptions }) });
}

export const codeUsageOf = ({ network }: RunResult): CodeUsage | undefined => usages.get(network);
