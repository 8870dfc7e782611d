/** Names the metrics that experiments derive from checks. */

/** The prefix of a metric that is 1 in a run in which a check held, and otherwise 0: `checks.recovery`. */
export const CHECK_METRIC = 'checks.';
