/**
 * Creates a dictionary without a prototype, for keys that users choose. `constructor`, `toString` and `__proto__`
 * behave like any other key: they are absent until they are set. `copyOf` keeps this property.
 */
export const byName = <T>(from: Readonly<Record<string, T>> = {}): Record<string, T> =>
  Object.assign(Object.create(null) as Record<string, T>, from);
