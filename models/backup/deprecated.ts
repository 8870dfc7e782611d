/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `meetsRpo`. */
  meetsRpo as lossWithin,
} from './objectives.ts';
export {
  /** @deprecated Use `meetsRto`. */
  meetsRto as returnWithin,
} from './objectives.ts';
export type {
  /** @deprecated Use `MeetsRpoOptions`. */
  MeetsRpoOptions as LossWithinOptions,
} from './objectives.ts';
export type {
  /** @deprecated Use `MeetsRtoOptions`. */
  MeetsRtoOptions as ReturnWithinOptions,
} from './objectives.ts';
export {
  /** @deprecated Use `MEETS_RPO`. */
  MEETS_RPO as LOSS_WITHIN,
} from './objectives.ts';
export {
  /** @deprecated Use `MEETS_RTO`. */
  MEETS_RTO as RETURN_WITHIN,
} from './objectives.ts';
