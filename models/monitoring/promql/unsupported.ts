/**
 * The PromQL functions and aggregations that are not supported. They are listed so that the error does not suggest a
 * typo.
 */
const ELSEWHERE = `
  bottomk count_values group limitk limit_ratio quantile stddev stdvar topk
  abs absent_over_time acos acosh asin asinh atan atanh ceil changes clamp clamp_max clamp_min cos cosh day_of_month day_of_week day_of_year days_in_month deg delta deriv
  double_exponential_smoothing exp first_over_time floor histogram_avg histogram_count histogram_fraction histogram_quantiles histogram_stddev histogram_stdvar histogram_sum
  holt_winters hour idelta info irate label_join label_replace last_over_time ln log10 log2 mad_over_time minute month pi predict_linear present_over_time quantile_over_time
  rad resets round scalar sgn sin sinh sort sort_by_label sort_by_label_desc sort_desc sqrt stddev_over_time stdvar_over_time tan tanh time timestamp ts_of_first_over_time
  ts_of_last_over_time ts_of_max_over_time ts_of_min_over_time vector year
`
  .trim()
  .split(/\s+/);

export const isUnsupported = (name: string): boolean => ELSEWHERE.includes(name.toLowerCase());
