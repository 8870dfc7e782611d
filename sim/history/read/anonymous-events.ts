/**
 * Pairs events that name no process, as in Elle's examples. A completion belongs to the oldest open invocation that it
 * matches. Each operation gets its own client, so no session order is assumed.
 */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { placeOf, type RecordedEvent } from './recorded.ts';

export interface NamedEvents {
  readonly events: readonly RecordedEvent[];
  /**
   * For each operation id, the id of the oldest invocation that its completion may belong to. Absent if all pairs are
   * certain.
   */
  readonly earliest?: ReadonlyMap<number, number>;
}

interface OpenInvocation {
  readonly id: number;
  readonly event: RecordedEvent;
}

/**
 * Assigns a client to every event that has none.
 * @throws ConfigError if a completion has no open invocation.
 */
export function withClients(events: readonly RecordedEvent[], name: string): NamedEvents {
  const open = new Set<OpenInvocation>();
  const earliest = new Map<number, number>();
  let invocations = 0;
  const named = events.map((event): RecordedEvent => {
    if (event.type === 'invoke') invocations++;
    if (event.client !== '') return event;
    if (event.type === 'invoke') {
      open.add({ id: invocations - 1, event });
      return { ...event, client: clientOf(invocations - 1) };
    }
    const candidates = candidatesFor(event, [...open]);
    const [first] = candidates;
    if (first === undefined)
      throw new ConfigError(
        placeOf(name, event.line),
        event.f,
        'a process, or an earlier invocation without a process',
      );
    open.delete(first);
    // The candidates are interchangeable: any of them may have been invoked as early as the oldest.
    const oldest = candidates.reduce((least, { id }) => Math.min(least, earliest.get(id) ?? id), first.id);
    for (const { id } of candidates) if (id !== oldest) earliest.set(id, oldest);
    return { ...event, client: clientOf(first.id) };
  });
  return earliest.size === 0 ? { events: named } : { events: named, earliest };
}

const clientOf = (id: number): string => `anonymous-${id}`;

function candidatesFor({ f, key, value }: RecordedEvent, open: readonly OpenInvocation[]): OpenInvocation[] {
  const alike = open.filter(({ event }) => (f === '' || event.f === f) && (key === '' || event.key === key));
  const repeated = alike.filter(({ event }) => repeats(value, event.value));
  return repeated.length > 0 ? repeated : alike;
}

/** Whether a completion's value equals the invocation's, except where either is nil. */
function repeats(output: unknown, input: unknown): boolean {
  if ((input ?? null) === null || (output ?? null) === null) return true;
  if (!Array.isArray(input) || !Array.isArray(output)) return canonicalJson(input) === canonicalJson(output);
  return input.length === output.length && input.every((item, i) => repeats(output[i], item));
}
