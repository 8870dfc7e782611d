/** A source of uniform random numbers for samplers. */
export interface RandomSource {
  /**
   * Returns a uniform value in [0, 1) that is a multiple of 2⁻³². The smallest non-zero value is 2.3e-10, so a
   * sampler's tail ends at that quantile (22 times the mean for an exponential). A sampler that needs more bits calls
   * this twice.
   */
  next(): number;
}
