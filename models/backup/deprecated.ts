/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `meetsRpo`. */
  meetsRpo as lossWithin,
  /** @deprecated Use `meetsRto`. */
  meetsRto as returnWithin,
  /** @deprecated Use `MEETS_RPO`. */
  MEETS_RPO as LOSS_WITHIN,
  /** @deprecated Use `MEETS_RTO`. */
  MEETS_RTO as RETURN_WITHIN,
  /** @deprecated Use `MeetsRpoOptions`. */
  type MeetsRpoOptions as LossWithinOptions,
  /** @deprecated Use `MeetsRtoOptions`. */
  type MeetsRtoOptions as ReturnWithinOptions,
} from './objectives.ts';
