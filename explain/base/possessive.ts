/** Returns `db's` or `writers'`. The name of a component is often a plural. */
export const possessive = (name: string): string => (name.endsWith('s') ? `${name}'` : `${name}'s`);
