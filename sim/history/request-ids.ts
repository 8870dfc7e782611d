/** The idempotency keys of generic requests name their client. */

/** Returns the id of the client request behind an id. Event handlers and repeated calls derive their ids from it: `users-7/billing/0`. */
export function requestIdOf(id: string): string {
  const slash = id.indexOf('/');
  return slash < 0 ? id : id.slice(0, slash);
}

/** Returns the client behind an id. Requests are named `users-7`, or `users.3-7` if the client represents several users. */
export const clientOfRequest = (id: string): string => requestIdOf(id).replace(/(?:\.\d+)?-\d+$/, '');

/** Returns the user behind an id, such as `users.3`. Undefined if the client does not name its users. */
export const userOfRequest = (id: string): string | undefined => /^(.+\.\d+)-\d+$/.exec(requestIdOf(id))?.[1];
