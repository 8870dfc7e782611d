/** What a run notices in the code of actors and async nodes, with its source line. */

export const ACTOR_WARNING_CODES = [
  'shared-state',
  'private-fields',
  'missing-yield',
  'host-async',
  'host-random',
  'host-time',
  'async-api',
  'unknown-transport',
  'ineffective-setting',
] as const;

/** A mistake or a gap in an actor's code. A result has those that the project accepts. */
export interface ActorWarning {
  readonly code: (typeof ACTOR_WARNING_CODES)[number];
  /** The role and the message or function, such as `primary: ctx.sleep`. For the host's functions, only the function. */
  readonly subject: string;
  /** The file's name and the line, such as `store.ts:12`. Absent if no stack trace has shown it. */
  readonly source?: string;
  /** The source, the mistake and its fix. */
  readonly message: string;
}

export const actorWarning = (
  code: ActorWarning['code'],
  subject: string,
  source: string | undefined,
  text: string,
): ActorWarning =>
  source === undefined ? { code, subject, message: text } : { code, subject, source, message: `${source}: ${text}` };

/** Keeps one warning for each mistake, preferably with its source. The result does not depend on the order. */
export function mergeActorWarnings(all: readonly ActorWarning[]): ActorWarning[] {
  const sorted = all.toSorted((a, b) => Number(a.message > b.message) - Number(a.message < b.message));
  return sorted.filter((one, i) =>
    sorted.every((other, j) => {
      if (other.code !== one.code || other.subject !== one.subject) return true;
      return other.source === one.source ? j >= i : one.source !== undefined;
    }),
  );
}
