/**
 * Creates a `keyOf` function that hashes by the `key` field of the payload: `loadBalancer({ policy: consistentHash(),
 * keyOf: requestKey(), … })`.
 */
export const requestKey =
  () =>
  (_message: string, payload: unknown): string =>
    (payload as { readonly key?: string } | null)?.key ?? '';
