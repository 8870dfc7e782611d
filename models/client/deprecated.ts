/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `requestMix`. */
  requestMix as asks,
} from './request-mix.ts';
export type {
  /** @deprecated Use `RequestMixOptions`. */
  RequestMixOptions as AsksOptions,
} from './request-mix.ts';
