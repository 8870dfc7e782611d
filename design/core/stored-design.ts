/** The keys `parts` and `promises`, under which releases up to 0.3.0 hold a design's `components` and `checks`. */
import { textDigest } from '../../sim/internal.ts';
import type { Design } from './design.ts';

export interface DesignAliases {
  /** @deprecated Use `components`. */
  readonly parts: Design['components'];
  /** @deprecated Use `checks`. */
  readonly promises: Design['checks'];
  /** The digests of the two deprecated lists as parsed. A list that has changed since then overrides its replacement. */
  readonly aliasDigests?: readonly string[];
}

const digestOf = (list: readonly object[]): string => textDigest(JSON.stringify(list));

export function withAliases(design: Design): Design & DesignAliases {
  const { components: parts, checks: promises } = design;
  return { ...design, parts, promises, aliasDigests: [parts, promises].map(digestOf) };
}

/** Accepts a design with either set of keys, or with both. */
export function withoutAliases({ parts, promises, aliasDigests, ...design }: Design & Partial<DesignAliases>): Design {
  return {
    ...design,
    ...(parts && digestOf(parts) !== aliasDigests?.[0] && { components: parts }),
    ...(promises && digestOf(promises) !== aliasDigests?.[1] && { checks: promises }),
  };
}
