/** The rules that correct a sign-up from its response. They need no observation, so they apply to any program. */
import { statementLogs } from '../../os/base/logged-statement.ts';
import { mailDomainIn, mailDomainRequiredBy } from '../openapi/errors/mail-domain.ts';
import { succeeded, type Exchange } from './exchange.ts';
import { recogniseAuth } from './learning.ts';
import type { Session } from './session.ts';

/** The members and error codes of RFC 7591. */
const CLIENT_METADATA = /\b(redirect_uris|client_id_issued_at|invalid_client_metadata|invalid_redirect_uri)\b/;

/** Moves a generated address to the domain that the service requires, and returns whether it has changed. */
export function useMailDomain({ shared, identity, values, user }: Session): boolean {
  const { mailDomain } = shared.discovered;
  if (mailDomain === undefined || 'email' in shared.settings.values) return false;
  const email = `${identity.email.split('@')[0]}@${mailDomain}`;
  if (email === identity.email) return false;
  identity.email = email;
  values.set('email', email);
  user?.pool.names.push(email);
  return true;
}

/** Returns the domain that a column requires, if the database has rejected the user's address for it. */
function constrainedDomain({ shared, identity }: Session, { start }: Exchange): string | undefined {
  const { keys } = shared.knowledge;
  if (keys === undefined) return undefined;
  return (statementLogs.get(shared.world) ?? [])
    .flatMap((statement) => (statement.at >= start && statement.hasBadData ? statement.columnValues() : []))
    .filter(({ value }) => value === identity.email)
    .flatMap(({ tables, column }) => {
      const table = keys.tables.find(({ name }) => tables.includes(name));
      return mailDomainRequiredBy(table?.columns.find(({ name }) => name === column)?.check ?? '') ?? [];
    })[0];
}

/** All users get the first domain that a rejection or a constraint names. */
function adoptMailDomain(session: Session, exchange: Exchange): boolean {
  const { discovered, proven } = session.shared;
  if (succeeded(exchange)) return false;
  const domain = proven.has('signUp')
    ? undefined
    : (mailDomainIn(exchange.body, session.identity.email) ?? constrainedDomain(session, exchange));
  if (domain !== undefined) discovered.mailDomain ??= domain;
  return useMailDomain(session);
}

/** A route that registers an OAuth client creates no account, so the next candidate becomes the sign-up. */
function dropClientRegistration({ shared }: Session, { request, body }: Exchange): boolean {
  const operation = shared.auth.get('signUp')?.find(({ route }) => route === request.route);
  if (operation === undefined || request.route === shared.discovered.signUp) return false;
  if (![body, ...operation.fields.map(({ name }) => name)].some((one) => CLIENT_METADATA.test(one))) return false;
  shared.discovered.clientRegistrations = [...(shared.discovered.clientRegistrations ?? []), request.route];
  recogniseAuth(shared);
  return true;
}

/** Returns whether the sign-up should start again. */
export const correctSignUp = (session: Session, exchange: Exchange): boolean =>
  dropClientRegistration(session, exchange) || adoptMailDomain(session, exchange);
