/** The guesses about how a container starts and restarts. */
import type { Rule } from './rule.ts';

export const JOB_NAME: Rule = {
  name: 'job-name',
  description: 'A service that has no published port and a name such as `migrate`, `seed` or `init` runs once.',
};

export const NAME_OF_JOB: RegExp = /(?:^|-)(?:migrat\w*|seed\w*|init|setup|bootstrap)(?:-|$)/;

export const AWAITED_JOB: Rule = {
  name: 'awaited-job',
  description: 'A service that depends on a job waits for its end, even without `service_completed_successfully`.',
};

export const SERVER_RESTARTS: Rule = {
  name: 'server-restarts',
  description: 'A program with a published port and no restart policy is restarted, as on any production platform.',
};

export const SCRIPT_WAITS: Rule = {
  name: 'script-waits',
  description:
    'If an entry script waits, sleeps or runs a migration tool, its program starts once the servers accept connections.',
};

export const HEALTH_BY_PORT: Rule = {
  name: 'health-by-port',
  description:
    'A health check that is no HTTP request, port probe or file test succeeds once the program listens on its port, if it has one.',
};

export const HEALTH_BY_REQUEST: Rule = {
  name: 'health-by-request',
  description:
    'A health check that runs a Node script or searches a response succeeds when the request in it gets a status below 400.',
};

/** The port and the path in the options of `http.request`. */
export const REQUEST_OPTIONS: { readonly port: RegExp; readonly path: RegExp } = {
  port: /\bport['"]?\s*:\s*['"]?(\d+)/,
  path: /\bpath['"]?\s*:\s*['"`](\/[^\s'"`]*)/,
};
