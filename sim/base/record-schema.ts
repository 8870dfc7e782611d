import * as v from 'valibot';

/**
 * Creates a schema for a record with user-chosen keys. valibot's `record` drops `constructor`, `prototype` and
 * `__proto__`, so a parameter with such a name would be lost silently.
 */
export const recordOf = <T>(value: v.GenericSchema<unknown, T>) =>
  v.pipe(
    v.custom<Readonly<Record<string, unknown>>>(
      (given) => typeof given === 'object' && given !== null && !Array.isArray(given),
      'an object',
    ),
    v.rawTransform(({ dataset, addIssue, NEVER }): Record<string, T> => {
      const read: [string, T][] = [];
      for (const [key, given] of Object.entries(dataset.value)) {
        const parsed = v.safeParse(value, given);
        if (parsed.success) {
          read.push([key, parsed.output]);
          continue;
        }
        const [issue] = parsed.issues;
        const path = { type: 'object' as const, origin: 'value' as const, input: dataset.value, key, value: given };
        addIssue({ message: issue.message, path: [path, ...((issue.path ?? []) as [])] });
        return NEVER;
      }
      return Object.fromEntries(read);
    }),
  );
