/** Lets the gate delay a commit within a server. */

/**
 * Holds the implicit commit of a call that the server is about to read, and returns the function that releases it.
 * `session` is the client's machine and port, such as `api-1:33012`. The first call of a session has the `ordinal` 1.
 */
export type CommitHolder = (session: string, ordinal: number) => (() => void) | undefined;

/** The key is the machine on which the server runs. */
export const commitHolders: WeakMap<object, CommitHolder> = new WeakMap();
