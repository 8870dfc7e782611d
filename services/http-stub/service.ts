/** The service `httpStub`: one machine that stands in for an outside HTTP API. */
import { checkOptions } from '../../sim/index.ts';
import { ENDPOINT, endpointFrom, type EndpointOptions } from '../base/endpoint.ts';
import { reportRead } from '../../sim/check/final-state.ts';
import type { Service, ServiceMachine } from '../../programs/hosting/service.ts';
import type { HttpStubCall } from './call.ts';
import { onceVerdict } from './once.ts';
import { routesFrom, type HttpStubResponse } from './routes.ts';
import { listen } from './server.ts';
import { Stub } from './stub.ts';

export interface HttpStubOptions extends EndpointOptions {
  /**
   * The response for each route, such as `GET /v1/charges/{id}`. A `*` matches anything, and the most specific route
   * applies. Any other request gets a 404, and leaves the run undecided.
   * @defaultValue `{}`
   */
  readonly responses?: Readonly<Record<string, HttpStubResponse>>;
}

export interface HttpStubHandle {
  /** Returns the requests that the stub has received during the run, oldest first. */
  calls(): readonly HttpStubCall[];
}

/**
 * Creates a stub for an outside API on the ports 80 and 443, with a certificate that every program trusts.
 * @example httpStub({ hosts: ['api.stripe.com'], responses: { 'POST /v1/charges': { once: 'body.metadata.order' } } })
 * @throws ConfigError if an option is invalid.
 */
export function httpStub(options: HttpStubOptions = {}): Service<HttpStubHandle> {
  checkOptions(options, { ...ENDPOINT, responses: true }, 'httpStub');
  const { ports, node, namesOf } = endpointFrom(options, 'httpStub', [80, 443]);
  const routes = routesFrom(options.responses ?? {}, 'httpStub.responses');
  const checked = routes.filter(({ once }) => once.length > 0);
  return {
    product: 'http-stub',
    inputs: () => ({ ...options, node: undefined }),
    deploy({ name, saved = 0, isSetup }) {
      const stub = new Stub(routes, saved as number);
      const machine: ServiceMachine = {
        node,
        start: (host) => listen(host, ports, stub),
        warnings: () => stub.warnings(name),
        verdicts: () => (isSetup ? [] : checked.map((route) => onceVerdict(name, route, stub.calls))),
      };
      const calls = (): readonly HttpStubCall[] => {
        reportRead(stub.calls.length === 0 ? `no program has called ${name}` : undefined);
        return [...stub.calls];
      };
      return {
        machines: { [name]: machine },
        names: namesOf(name),
        save: () => stub.count,
        handle: { calls },
        states: [stub],
      };
    },
  };
}
