/** The retries of a load balancer with one failed and one healthy backend, in the terms of nginx, HAProxy and a design. */

export const KILLED = 'was killed with open connections';

/** For each state of a backend: its fault in a design, its fields, and those of the load balancer. */
export const STATES = {
  'accepts no connection': { fault: 'crash', balancer: 'connect timeout: 100ms,' },
  'refuses connections': { fault: 'kill', balancer: 'connect timeout: 100ms,' },
  'never responds': { fault: 'pause', balancer: 'connect timeout: 100ms,' },
  'responds with an error': { backend: 'error rate: 100%' },
  [KILLED]: { fault: 'kill' },
};

/** The fields of a design for each value of `proxy_next_upstream` and of `retry-on`. The first is the product's default. */
export const SETTINGS = {
  nginx: {
    'error timeout': 'retries: 1',
    'error timeout non_idempotent': 'retry on: write timeouts',
    'error timeout http_500': 'retry on: [no connection, reset, timeout, error response]',
    off: 'retries: 0',
  },
  haproxy: {
    'conn-failure': 'retry on: no connection',
    'conn-failure empty-response response-timeout': 'retry on: { no connection: all, reset: all, timeout: all }',
    'conn-failure 500': 'retry on: { no connection: all, error response: all }',
    '500': 'retry on: { error response: all }',
    none: 'retries: 0',
  },
};

export const casesOf = (product) =>
  Object.keys(STATES).flatMap((state) =>
    Object.keys(SETTINGS[product]).flatMap((setting) =>
      ['GET', 'POST'].map((method) => ({ state, setting, method, name: `${method}, ${setting}, a backend ${state}` })),
    ),
  );

export const outcomeOf = (successes) => (successes.every(Boolean) ? 'all are served' : 'some fail');
