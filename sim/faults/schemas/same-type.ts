/**
 * Checks at compile time that hand-written types match their schemas. Users then do not depend on the schema library's
 * types, and changing one without the other does not compile.
 */

/** True if both types are identical, including optional and read-only modifiers. */
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/**
 * A constraint for `satisfies` on a parsed value. It requires an impossible value for each field whose type in `Read`
 * differs from that in `Written`, and is empty if all match.
 */
export type SameFields<Written, Read> = {
  readonly [
    K in keyof Written | keyof Read as Same<Pick<Written, K & keyof Written>, Pick<Read, K & keyof Read>> extends true
      ? never
      : K
  ]: never;
};
