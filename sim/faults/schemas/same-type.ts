/**
 * Types that are written by hand, held to the schemas that read them: users need no types of the schemas' library, and a change of
 * one without the other does not compile.
 */

/** True when both are the same to the letter, optional and read-only fields included. */
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/**
 * What `satisfies` asks of a value that a schema has read: each field in which its type, `Read`, is not the same as the one written by
 * hand, and of a type that no value has. Nothing when there is none.
 */
export type Alike<Written, Read> = {
  readonly [
    K in keyof Written | keyof Read as Same<Pick<Written, K & keyof Written>, Pick<Read, K & keyof Read>> extends true
      ? never
      : K
  ]: never;
};
