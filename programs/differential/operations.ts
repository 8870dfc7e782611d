/** Lists the operations that experiments use: those of an exploration, the load's own steps, and the sign-up. */
import { matchesRoute } from '../../sim/run/session-summary.ts';
import { isRecord } from '../../sim/base/objects.ts';
import type { RequestSequence } from '../../sim/world/clients/request-sequence.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import { hostOf, type Service } from '../clients/exploration/visitor.ts';
import { asList, flatten, propertiesOf } from '../clients/openapi/schema.ts';
import { isWrite, succeeded } from '../clients/sessions/exchange.ts';
import { isWriteStep, routeOf } from '../clients/sessions/step-resources.ts';
import { writeRoutesOf } from '../clients/sessions/writes.ts';
import type { Operation } from './plan.ts';
import { withFreshValues } from './scripts.ts';
import { withEachFlagFlipped } from './values.ts';
import { parseJson } from '../../sim/base/values/json-text.ts';

const MAX_MODES = 3;

/** Returns the steps that a service's load lists. */
function listedSteps(service: Service, first: Service): SequenceStep[] {
  const steps = service.shared.settings.steps as readonly SequenceStep[];
  return steps.map((step) => (service === first || 'mail' in step ? step : { service: hostOf(service), ...step }));
}

/** A read prepares nothing, unless it captures a value or may set the CSRF token of the next write. */
const preparing = (steps: readonly SequenceStep[], next: SequenceStep): SequenceStep[] =>
  steps.filter(
    (step, at) =>
      (step.capture ?? step.set) !== undefined ||
      'mail' in step ||
      isWriteStep(step) ||
      isWriteStep(steps[at + 1] ?? next),
  );

export function operationsOf(
  services: readonly Service[],
  sequences: readonly Pick<RequestSequence, 'route' | 'steps'>[],
): Operation[] {
  const listed = services.flatMap((service) => listedSteps(service, services[0] as Service));
  const own = listed.flatMap((step, at) =>
    'mail' in step ? [] : [{ route: routeOf(step), setup: preparing(listed.slice(0, at), step), step }],
  );
  const explored = sequences.flatMap(({ route, steps: given }) => {
    const steps = given as unknown as readonly SequenceStep[];
    const main = steps.findLastIndex(({ request }) => request.toUpperCase().startsWith(route.replace(/ .*/, ' ')));
    const step = steps.at(main);
    return step === undefined ? [] : [{ route, setup: [...preparing(listed, step), ...steps.slice(0, main)], step }];
  });
  const all = [...own, ...explored];
  return all.filter((one, at) => all.findIndex((other) => kindOf(other) === kindOf(one)) === at);
}

/** One route may have several kinds of requests, as in `type: DEPOSIT` and `type: WITHDRAWAL`. */
function kindOf({ route, step: { body } }: Operation): string {
  const fields = Object.entries(isRecord(body) ? body : {});
  return JSON.stringify([
    route,
    ...fields.filter(([, value]) => typeof value === 'string' && /^[\p{L}_.-]+$/u.test(value)),
  ]);
}

/** Returns the other kinds of a request that the document lists. The request itself prepares each of them. */
export function otherKindsOf(services: readonly Service[], { route, setup, step }: Operation): Operation[] {
  const { body, capture: _, ...rest } = step;
  const operations = services.flatMap(({ shared }) => shared.api?.operations ?? []);
  const schema = operations.find((one) => one.route === route.replace(/ at .*/, ''))?.body?.schema;
  if (schema === undefined || !isRecord(body)) return [];
  const changes = propertiesOf(flatten(schema))
    .filter(({ name }) => name in body)
    .flatMap(({ name, schema: own }) =>
      asList(flatten(own)['enum'])
        .filter((value) => value !== body[name])
        .map((value, rank) => ({ name, value, rank })),
    )
    .sort((a, b) => a.rank - b.rank);
  const { capture: __, ...first } = withFreshValues(step, setup, 1);
  return changes.map(({ name, value }) => ({
    route,
    setup: step.request.startsWith('POST') ? [...setup, first] : setup,
    step: { ...rest, body: { ...body, [name]: value } },
  }));
}

/** Returns versions of an operation with another flag in its request or its last step, such as `instantBooking`. */
export function otherModesOf(operation: Operation): Operation[] {
  const { setup, step } = operation;
  const prepared = setup.slice(-1).flatMap(withEachFlagFlipped);
  return [
    ...withEachFlagFlipped(step).map((one) => ({ ...operation, step: one })),
    ...prepared.map((one) => ({ ...operation, setup: setup.with(-1, one) })),
  ].slice(0, MAX_MODES);
}

/** Repeats the sign-up of the first user with a new name. It is the first of several writes that name the user. */
export function signUpOf(services: readonly Service[]): Operation[] {
  return services.flatMap((service) => {
    const { log, settings, proven } = service.shared;
    const writes = log.exchanges.filter((one) => one.phase === 'login' && isWrite(one.request) && succeeded(one));
    const route = settings.loginSteps === undefined ? proven.get('signUp')?.[0].route : writes[0]?.request.route;
    const { request, session = 0 } = writes.find((one) => one.request.route === route) ?? {};
    const name = service.sessions[session]?.identity.username ?? '';
    if (typeof request?.body !== 'string' || settings.account !== undefined || !request.body.includes(name)) return [];
    const rename = (text: string): string => text.replaceAll(name, `{{new.${name}}}`);
    const body = parseJson(rename(request.body));
    const form = [...new URLSearchParams(request.body)].map(([key, value]) => [key, rename(value)] as const);
    const step = {
      request: `${request.method} ${request.path}`,
      ...(service !== services[0] && { service: hostOf(service) }),
      ...(body === undefined ? { form: Object.fromEntries(form) } : { body }),
    };
    return [{ route: request.route, setup: [], step }];
  });
}

export const hasUnknownWrites = ({ shared }: Service): boolean =>
  shared.discovered.hasUnknownWrites === true && shared.settings.steps.length === 0;

/** The routes of accounts are the business only of a service that has no other writes, not even unknown ones. */
function businessRoutesOf(service: Service): string[] {
  const routes = writeRoutesOf(service.shared);
  const hasOnlyAccounts = signUpOf([service]).some(({ route }) => routes.has(route));
  return hasOnlyAccounts && hasUnknownWrites(service) ? [] : [...routes];
}

/** Returns the routes among `writes` that are not the application's business, such as the sign-up and the login. */
export function incidentalRoutesOf(services: readonly Service[], writes: readonly Operation[]): string[] {
  const own = services.flatMap(businessRoutesOf);
  const others = writes.filter((one) => isWriteStep(one.step) && !own.some((route) => matchesRoute(one.route, route)));
  return [...new Set(others.map(({ route }) => route))];
}
