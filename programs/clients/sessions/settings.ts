/** Validates the options of sessions. */
import { isRecord } from '../../../sim/base/objects.ts';
import { checkOptions, ConfigError, type OptionFields } from '../../../sim/index.ts';
import { headersOf, type LoadTlsOptions } from '../load/options.ts';
import type { HttpMailStep, HttpRequestStep, HttpSessionOptions, HttpStep, HttpStepFile } from './options.ts';
import { FIRST_USER, OTHER_USER, senderOf, usersIn } from './step-users.ts';
import { partsOfCapture, patternOf, placeholdersIn } from './template.ts';

export const SESSION_OPTIONS: OptionFields<HttpSessionOptions> = {
  openapi: true,
  login: true,
  har: true,
  steps: true,
  exclude: true,
  values: true,
  duplicates: true,
  explore: true,
  prepareRows: true,
};

/** The options that sessions share with other HTTP load. */
export interface ClientSettings {
  readonly targets: readonly URL[];
  readonly headers: Readonly<Record<string, string>>;
  readonly agent: LoadTlsOptions & { readonly keepAlive: boolean };
  readonly hasThink: boolean;
  /** The folder of the scenario. */
  readonly folder: string;
  /** Set if the steps come from a recording. */
  readonly recorded?: {
    readonly notes: readonly string[];
    /** These apply only if the service asks for a login. */
    readonly loginNotes: readonly string[];
    /** Whether it does not show how the token is sent. */
    readonly lacksScheme: boolean;
  };
}

export interface SessionSettings extends ClientSettings, Required<Omit<HttpSessionOptions, 'login' | 'har'>> {
  readonly openapi: string | boolean;
  /** The paths that may have the document, besides the usual ones. */
  readonly documentPaths: readonly string[];
  /** Undefined if the login is inferred. */
  readonly loginSteps: readonly HttpStep[] | undefined;
  /** The labels of the further users that `steps` name. */
  readonly stepUsers: readonly string[];
  readonly account: Readonly<Record<string, string>> | undefined;
}

const REQUEST: OptionFields<HttpRequestStep> = {
  request: "a method and a path, such as 'GET /items'",
  service: true,
  user: true,
  body: true,
  form: true,
  multipart: true,
  headers: true,
  capture: true,
  set: true,
  optional: true,
};
const FILE: OptionFields<HttpStepFile> = { filename: "a name such as 'photo.png'", type: true, text: true };
const MAIL: OptionFields<HttpMailStep> = { mail: "a recipient, such as '{{email}}'", capture: true };

export const BUILT_IN_PLACEHOLDERS: readonly string[] = [
  'email',
  'username',
  'password',
  'unique',
  'uuid',
  'session.csrf',
];

const WITHOUT_SESSIONS = {
  'set users instead': ['rate', 'concurrency', 'workload'],
  'list the requests in steps instead': ['requests', 'method', 'path', 'body'],
  'sessions record their own outcomes': ['okStatuses', 'operation', 'ending'],
};

function reject(given: object, names: readonly string[], expected: string): void {
  for (const [name, value] of Object.entries(given))
    if (value !== undefined && names.includes(name)) throw new ConfigError(`httpLoad.${name}`, value, expected);
}

/** Returns undefined if the options ask for no sessions. @throws ConfigError if an option is invalid. */
export function sessionSettings(given: HttpSessionOptions, client: ClientSettings): SessionSettings | undefined {
  const {
    openapi: source = false,
    login,
    steps = [],
    exclude = [],
    values = {},
    duplicates = 0.1,
    explore = false,
    prepareRows = true,
  } = given;
  for (const [name, flag] of Object.entries({ explore, prepareRows }))
    if (typeof flag !== 'boolean') throw new ConfigError(`httpLoad.${name}`, flag, 'true or false');
  const documentPaths: readonly string[] = Array.isArray(source) ? source : [];
  if (documentPaths.some((path) => typeof path !== 'string' || !path.startsWith('/')))
    throw new ConfigError('httpLoad.openapi', source, "a list of paths on the service, such as ['/docs-json']");
  const openapi = Array.isArray(source) || (source as string | boolean);
  if (typeof openapi !== 'boolean' && (typeof openapi !== 'string' || /^$|^\w+:\/\//.test(openapi)))
    throw new ConfigError('httpLoad.openapi', openapi, "a file, a path on the service such as '/docs-json', or true");
  if (openapi === false) reject(given, ['exclude'], 'no value without openapi');
  if (openapi === false && (login === undefined || login === false) && given.steps === undefined) {
    reject(given, ['values', 'duplicates', 'explore', 'prepareRows'], 'no value without openapi, har, login or steps');
    return undefined;
  }
  for (const [advice, names] of Object.entries(WITHOUT_SESSIONS))
    reject(given, names, `no value together with openapi, har, login or steps; ${advice}`);
  if (!Array.isArray(exclude as unknown) || exclude.some((one) => typeof one !== 'string'))
    throw new ConfigError('httpLoad.exclude', exclude, "a list of operations, such as ['DELETE /users/*']");
  if (!isRecord(values)) throw new ConfigError('httpLoad.values', values, 'an object of values by field name');
  if (!(typeof duplicates === 'number' && duplicates >= 0 && duplicates <= 1))
    throw new ConfigError('httpLoad.duplicates', duplicates, 'a share from 0 to 1');
  if (isRecord(login) && !('request' in login) && openapi === false)
    throw new ConfigError('httpLoad.login', Object.keys(login), 'steps, or the option openapi to find the login route');
  const account = isRecord(login) ? checkAccount(login) : undefined;
  const loginSteps = login === false ? [] : account === undefined ? (login as HttpStep[] | undefined) : undefined;
  const known = new Set([...BUILT_IN_PLACEHOLDERS, ...Object.keys({ ...values, ...account })]);
  if (loginSteps !== undefined) checkSteps(loginSteps, 'httpLoad.login', known);
  else if (openapi !== false) known.add('token');
  const ofLogin = [...known];
  const ofUsers = userPlaceholders([...ofLogin, ...(openapi !== false && loginSteps === undefined ? ['userId'] : [])]);
  for (const name of ofUsers) known.add(name);
  checkSteps(steps, 'httpLoad.steps', known);
  for (const name of ofUsers) known.delete(name);
  checkUsers(loginSteps ?? [], steps);
  const stepUsers = usersIn(steps, ofLogin);
  checkPlaceholders(client.headers, 'httpLoad.headers', known);
  const writes = [...(loginSteps ?? []), ...steps].some(
    (one) => 'request' in one && !/^(GET|HEAD|OPTIONS) /i.test(one.request),
  );
  if (openapi === false && !writes && duplicates > 0)
    reject(given, ['duplicates'], 'no value, because no step is a write');
  return {
    ...client,
    openapi,
    documentPaths,
    loginSteps,
    account,
    steps,
    stepUsers,
    exclude,
    values,
    duplicates,
    explore,
    prepareRows,
  };
}

/** Returns the placeholders for another user's values, such as `other.email`, given the names that a login defines. */
const userPlaceholders = (names: readonly string[]): string[] =>
  names
    .filter((name) => !['unique', 'uuid', 'session.csrf', 'token'].includes(name))
    .flatMap((name) => [`${FIRST_USER}.${name}`, `${OTHER_USER}.${name}`])
    .filter((name) => !names.includes(name));

function checkUsers(loginSteps: readonly HttpStep[], steps: readonly HttpStep[]): void {
  for (const [i, user] of loginSteps.map(senderOf).entries())
    if (user !== undefined)
      throw new ConfigError(`httpLoad.login[${i}].user`, user, 'no value, because every user sends the steps of login');
  for (const [i, user] of steps.map(senderOf).entries())
    if (user === FIRST_USER || user === '')
      throw new ConfigError(`httpLoad.steps[${i}].user`, user, 'other or a role; leave it out for the first user');
}

/** Returns the origin for the load's `n`th request. A step's `service` takes what it leaves out from `url`. */
export function targetOf({ targets }: SessionSettings, service: string | undefined, n: number): URL {
  const named = targets.filter(({ host, hostname }) => [host, hostname].includes(service?.toLowerCase() as string));
  const choices = named.length > 0 ? named : targets;
  const usual = choices[n % choices.length] as URL;
  if (service === undefined || named.length > 0) return usual;
  return new URL(`${usual.protocol}//${service.includes(':') ? service : `${service}:${usual.port}`}`);
}

export function checkAccount(login: object): Readonly<Record<string, string>> {
  if ('request' in login) throw new ConfigError('httpLoad.login', login, 'a list of steps; put the step in [ ]');
  if (Object.keys(login).length === 0)
    throw new ConfigError('httpLoad.login', login, 'credentials such as { email, password }, steps or false');
  for (const [name, value] of Object.entries(login))
    if (typeof value !== 'string') throw new ConfigError(`httpLoad.login.${name}`, value, 'a string');
  return login as Record<string, string>;
}

function checkPlaceholders(template: unknown, where: string, known: ReadonlySet<string>): void {
  const unknown = placeholdersIn(template).find((name) => !known.has(name));
  if (unknown !== undefined)
    throw new ConfigError(where, `{{${unknown}}}`, `one of ${[...known].join(', ')}; or capture it in an earlier step`);
}

/**
 * Validates steps, and adds the names that they capture to `known`. Errors call the list `list`, such as `httpLoad.steps`.
 * @throws ConfigError if a step is invalid.
 */
export function checkSteps(steps: readonly HttpStep[], list: string, known: Set<string>): void {
  if (!Array.isArray(steps as unknown) || !steps.every((step): boolean => isRecord(step)))
    throw new ConfigError(list, steps, "a list of steps, such as [{ request: 'GET /items' }]");
  for (const [i, step] of steps.entries()) {
    const where = `${list}[${i}]`;
    if (!('mail' in step)) checkRequest(step, where);
    else if (typeof checkOptions(step, MAIL, where).mail !== 'string')
      throw new ConfigError(`${where}.mail`, step.mail, "a recipient in quotes, such as '{{email}}'");
    const { capture = {}, set = {}, ...templates } = step as HttpRequestStep;
    checkSet(set, `${where}.set`, known);
    for (const [name, template] of Object.entries(templates)) checkPlaceholders(template, `${where}.${name}`, known);
    if (!isRecord(capture)) throw new ConfigError(`${where}.capture`, capture, "an object such as { id: 'item.id' }");
    for (const [name, source] of Object.entries(capture)) {
      if (typeof source !== 'string') throw new ConfigError(`${where}.capture.${name}`, source, 'a string');
      try {
        patternOf('mail' in step ? source : (partsOfCapture(source)[1] ?? ''));
      } catch (error) {
        throw new ConfigError(`${where}.capture.${name}`, source, `a regular expression (${(error as Error).message})`);
      }
      if (!('mail' in step)) checkPlaceholders(partsOfCapture(source)[0], `${where}.capture.${name}`, known);
      known.add(name);
    }
  }
}

function checkSet(set: unknown, where: string, known: Set<string>): void {
  if (!isRecord(set)) throw new ConfigError(where, set, "an object such as { orderId: '{{uuid}}' }");
  for (const [name, value] of Object.entries(set)) {
    const isPair = Array.isArray(value) && value.length === 2 && value.every((one) => typeof one === 'string');
    if (typeof value !== 'string' && !isPair)
      throw new ConfigError(`${where}.${name}`, value, 'a string, or a list of a string and its fallback');
    checkPlaceholders(value, `${where}.${name}`, known);
    known.add(name);
  }
}

export const isHost = (text: unknown): boolean =>
  typeof text === 'string' && /^([\w.-]+|\[::1\])(:\d+)?$/.test(text) && URL.canParse(`http://${text}`);

function checkMultipart({ multipart, body, form }: HttpRequestStep, where: string): void {
  if (multipart === undefined) return;
  if (body !== undefined || form !== undefined || !isRecord(multipart))
    throw new ConfigError(where, multipart, 'an object of fields, in a step without body and form');
  for (const [name, parts] of Object.entries(multipart))
    for (const file of [parts].flat().filter((part) => typeof part === 'object'))
      if (
        !Object.values(checkOptions(file as HttpStepFile, FILE, `${where}.${name}`)).every(
          (one) => typeof one === 'string',
        )
      )
        throw new ConfigError(`${where}.${name}`, file, "a file with strings, such as { filename: 'photo.png' }");
}

function checkRequest(step: HttpRequestStep, where: string): void {
  const { request, service, user, body, form, headers, optional = false } = checkOptions(step, REQUEST, where);
  if (typeof request !== 'string' || !/^[a-z]+ +(\/(?!\/)|\{\{).*$/i.test(request))
    throw new ConfigError(`${where}.request`, request, "a method and a path, such as 'GET /items'");
  if (service !== undefined && !isHost(service))
    throw new ConfigError(`${where}.service`, service, "a host name with an optional port, such as 'orders:3000'");
  if (user !== undefined && typeof user !== 'string')
    throw new ConfigError(`${where}.user`, user, 'other, or a role that the sign-up offers');
  if (form !== undefined && (body !== undefined || !isRecord(form)))
    throw new ConfigError(`${where}.form`, form, 'an object of fields, in a step without body');
  if (typeof body === 'function' || ArrayBuffer.isView(body))
    throw new ConfigError(`${where}.body`, body, 'a string or JSON data; use placeholders to vary it');
  if (typeof optional !== 'boolean') throw new ConfigError(`${where}.optional`, optional, 'true or false');
  checkMultipart(step, `${where}.multipart`);
  headersOf(headers, `${where}.headers`);
}
