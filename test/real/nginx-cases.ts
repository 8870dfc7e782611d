/** The retries of a load balancer with one failed and one healthy backend, in the terms of nginx and of a design. */

/** The fault of a design for each state of a backend. */
export const FAULTS = { 'accepts no connection': 'crash', 'refuses connections': 'kill', 'never responds': 'pause' };

/** The fields of a design for each value of `proxy_next_upstream`. The first is the default of nginx. */
export const SETTINGS = {
  'error timeout': 'retries: 1',
  'error timeout non_idempotent': 'retries: 1, retry on: write timeouts',
  off: 'retries: 0',
};

export const CASES = Object.keys(FAULTS).flatMap((state) =>
  Object.keys(SETTINGS).flatMap((setting) =>
    ['GET', 'POST'].map((method) => ({ state, setting, method, name: `${method}, ${setting}, a backend ${state}` })),
  ),
);

export const outcomeOf = (successes) => (successes.every(Boolean) ? 'all are served' : 'some fail');
