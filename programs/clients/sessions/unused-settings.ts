/** Finds the settings that have no effect, which is only known once the document has been read. */
import { nearest } from '../../../sim/internal.ts';
import type { ApiOperation } from '../openapi/api.ts';
import { isExcluded } from '../openapi/exclude.ts';
import { normalise } from '../openapi/names.ts';
import { namesIn } from '../openapi/schema.ts';
import type { Shared } from './shared.ts';
import { roleOf } from './step-users.ts';
import { placeholdersIn } from './template.ts';
import { userRolesOf } from './user-roles.ts';

const IDENTITY = ['email', 'username', 'password'];

function hint(given: string, known: readonly string[]): string {
  const meant = nearest(given, known);
  return meant === undefined ? '' : `; did you mean '${meant}'?`;
}

function unusedPatterns({ settings, api }: Shared): string[] {
  const { operations = [], basePath = '' } = api ?? {};
  const names = operations.flatMap(({ method, path }) =>
    [path, basePath + path].flatMap((one) => [one, `${method} ${one}`]),
  );
  return settings.exclude
    .filter((pattern) => !operations.some((one) => isExcluded(one, [pattern], basePath)))
    .map((pattern) => {
      const suggestion = hint(pattern, names) || (api ? `, such as '${names[1]}'` : '');
      return `'${pattern}' in \`exclude\` matches no operation${suggestion}`;
    });
}

function unusedKeys(
  option: string,
  keys: readonly string[],
  operations: readonly ApiOperation[],
  shared: Shared,
): string[] {
  if (keys.length === 0) return [];
  const { settings, api, auth, knowledge } = shared;
  const fields = [
    ...operations.flatMap((one) =>
      [...one.fields, ...(one.cookies ?? []), ...knowledge.of(one).repairs.values()].map(({ name }) => name),
    ),
    ...namesIn(operations.flatMap((one) => [one.body?.schema, ...one.fields.map(({ schema }) => schema)])),
  ];
  const schemes = api?.security ?? [];
  const exact = [
    ...placeholdersIn([settings.loginSteps, settings.steps, settings.headers]),
    ...schemes.filter((one) => one.prefix === '').map(({ name }) => name),
    ...(auth.size > 0 || schemes.some(({ prefix }) => prefix === 'Basic ') ? IDENTITY : []),
  ];
  const normalised = new Set(fields.map(normalise));
  return keys
    .filter((key) => !normalised.has(normalise(key)) && !exact.includes(key))
    .map((key) => {
      const suggestion = hint(key, [...exact, ...fields]) || '; use the name of a field, without its path';
      return `'${key}' in ${option} matches no field or placeholder${suggestion}`;
    });
}

function unknownRoles(shared: Shared): string[] {
  // The roles are unknown while the sign-up is rate limited.
  if (!shared.hasLoggedIn || shared.limits.size > 0) return [];
  const offered = userRolesOf(shared).map(({ name }) => name);
  return shared.settings.stepUsers
    .filter((label) => roleOf(label) !== undefined && !offered.includes(label))
    .map((label) => {
      const suggestion = hint(label, offered) || "; write 'other' for an ordinary user";
      return `the user '${label}' in \`steps\` is no role that the sign-up offers${suggestion}`;
    });
}

export function unusedSettings(shared: Shared): string[] {
  const { settings, api, auth, sentHeaders, hasLoggedIn } = shared;
  const allowed = api?.operations.filter((one) => !isExcluded(one, settings.exclude, api.basePath)) ?? [];
  const logins = auth.get('login') ?? [];
  // A login without a schema gets all the credentials.
  const hasSchema = logins.length > 0 && logins.every(({ fields }) => fields.some((one) => one.in !== 'header'));
  const hasLoad = (hasLoggedIn || logins.length === 0) && shared.log.exchanges.some(({ phase }) => phase === 'load');
  return [
    ...unusedPatterns(shared),
    ...unknownRoles(shared),
    ...unusedKeys('values', Object.keys(settings.values), allowed, shared),
    ...unusedKeys('login', hasSchema ? Object.keys(settings.account ?? {}) : [], logins, shared),
    ...Object.entries(hasLoad ? settings.headers : {})
      .filter(([name]) => !sentHeaders.has(name))
      .map(
        ([name, value]) =>
          `the header ${name} was never sent: capture ${placeholdersIn(value).join(' and ')} in a step`,
      ),
  ];
}
