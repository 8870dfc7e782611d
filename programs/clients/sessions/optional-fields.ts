/** Repeats a rejected sign-up or login without its optional fields, such as a return URL that must be on an allowlist. */
import type { ApiOperation, ApiRequest } from '../openapi/api.ts';
import { normalise } from '../openapi/names.ts';
import { succeeded, type Exchange } from './exchange.ts';
import type { Session } from './session.ts';
import type { Task } from './task.ts';
import { scalarsIn } from './template.ts';

/** Returns the optional fields of a request whose values were made up. */
function madeUpFields({ identity, shared }: Session, { fields }: ApiOperation, { request }: Exchange): string[] {
  const { values, account } = shared.settings;
  const fixed = Object.keys({ ...values, ...account }).map(normalise);
  const credentials: unknown[] = Object.values(identity);
  const sent = scalarsIn((request as { source?: ApiRequest }).source?.data)
    .filter(([, value]) => !credentials.includes(value))
    .flatMap(([path]) => path.split('.'));
  return fields
    .filter(({ name, required }) => !required && sent.includes(name) && !fixed.includes(normalise(name)))
    .map(({ name }) => name);
}

const isRejected = (exchange: Exchange): boolean =>
  !succeeded(exchange) && exchange.status !== undefined && exchange.status <= 500 && exchange.status !== 429;

/**
 * Sends a request, and again without the optional fields that a rejection names. With `omitsUnnamed`, a rejection that
 * names none removes them all. Later requests leave the fields out only if that has helped.
 */
export function* omittingOptionalFields(
  session: Session,
  operation: ApiOperation,
  omitsUnnamed: boolean,
  send: (omitted: readonly string[]) => Task<Exchange>,
): Task<Exchange> {
  const { repairs } = session.shared.knowledge.of(operation);
  let last = yield* send([]);
  const before = new Map(repairs);
  const omitted: string[] = [];
  while (isRejected(last) && last.isSuperseded !== true) {
    const message = normalise(last.body);
    const optional = madeUpFields(session, operation, last).filter((name) => !omitted.includes(name));
    const named = optional.filter((name) => message.includes(normalise(name)));
    const suspects = named.length === 0 && omitsUnnamed ? optional : named;
    if (suspects.length === 0) break;
    // The generator leaves out an optional field after its first rejection.
    for (const name of suspects)
      repairs.set(normalise(name), { name, added: false, schema: {}, ...repairs.get(normalise(name)), rejections: 1 });
    omitted.push(...suspects);
    last = yield* send(omitted);
  }
  if (session.shared.working.has(operation.route)) return last;
  for (const key of omitted.map(normalise)) {
    const repair = before.get(key);
    if (repair === undefined) repairs.delete(key);
    else repairs.set(key, repair);
  }
  return last;
}
