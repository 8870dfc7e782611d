/** The shape of `x-orrery`. The build converts it to the JSON Schema for editors. */
import * as v from 'valibot';
import { secondsOf } from '../../project/compose/read-compose.ts';

/** A further way to write a setting. The reader converts it, so it is no part of the setting's type. */
export interface Alternative {
  /** `written` is the text of an unquoted scalar. */
  convert(value: unknown, written: string | undefined): unknown;
}

const orAs = <T extends v.GenericSchema>(schema: T, other: v.GenericSchema, convert: Alternative['convert']): T =>
  v.union([{ ...other, convert } as v.GenericSchema, schema]) as unknown as T;

/** An empty value, as in `checks:`, is the same as none. */
const optional = <T extends v.GenericSchema>(schema: T) => v.optional(orAs(schema, v.null(), () => undefined));
const field = <T extends v.GenericSchema>(schema: T, text: string) =>
  v.optional(v.pipe(optional(schema).wrapped, v.description(text)));
const mapOf = <T extends v.GenericSchema>(schema: T) => v.record(v.string(), schema);
const matching = (pattern: RegExp) => v.pipe(v.string(), v.regex(pattern));

const text = v.pipe(v.string(), v.nonEmpty());
const texts = v.array(text);
const oneOrMore = <T extends v.GenericSchema>(item: T) => orAs(v.array(item), item, (value) => [value]);
/** A password such as `012345` keeps its digits as they are written. */
const scalar = orAs(v.string(), v.union([v.number(), v.boolean()]), (value, written) => written ?? String(value));
/** A variable yields a string. */
const number = orAs(v.number(), matching(/^\d+(?:\.\d+)?$|\$/), (value) =>
  String(value).includes('$') ? value : Number(value),
);
const orBoolean = <T extends v.GenericSchema>(schema: T) =>
  orAs(schema, matching(/^(?:true|false)$/), (value) => value === 'true');
/** Compose's durations can have several units, as in `1m30s`. */
const withUnits = <T extends v.GenericSchema>(schema: T) =>
  orAs(
    schema,
    matching(/^(?:\d{1,15}(?:\.\d{1,15})?(?:us|ms|s|m|h)){2,}$/),
    (value) => `${Number(secondsOf(value, 'duration')?.toFixed(6))}s`,
  );
const duration = withUnits({ ...text, expects: 'a duration with a unit, such as 90s' } as unknown as typeof text);
const words = v.union([v.string(), v.array(v.string())]);
const anyMap = mapOf(v.unknown());
const listOrMap = v.union([texts, anyMap]);

const steps = v.array(
  v.strictObject({
    request: field(text, 'A method and a path, such as POST /articles/{{slug}}.'),
    service: field(text, 'The service that gets the request, such as orders or orders:3000.'),
    user: field(text, 'Another user who sends the request: other, or a role that the sign-up offers.'),
    body: field(v.unknown(), 'The JSON body.'),
    form: field(anyMap, 'The fields of a form.'),
    multipart: field(anyMap, 'The fields and files of a multipart form.'),
    headers: field(mapOf(scalar), 'The headers of the request.'),
    mail: field(text, 'Waits for a message to this address, such as {{email}}.'),
    capture: field(mapOf(text), 'Values for later steps: paths in the response, or patterns in the message.'),
    set: field(mapOf(v.union([text, texts])), 'Values for this step and later ones, each with an optional fallback.'),
    optional: field(orBoolean(v.boolean()), 'Whether the later steps run if this one fails.'),
  }),
);

const load = v.strictObject({
  service: field(text, 'The only service that gets load. By default, each one that publishes an HTTP port does.'),
  url: field(words, 'The address of the service in the Compose network, such as http://api:3000.'),
  openapi: field(orBoolean(v.union([v.boolean(), text])), 'The OpenAPI document: a file, or a path on the service.'),
  har: field(
    v.union([text, v.strictObject({ file: text, hosts: field(mapOf(text), 'The service for each recorded host.') })]),
    'A recording of one session, as a HAR file from a browser or Playwright.',
  ),
  steps: field(steps, 'The requests of one session.'),
  exclude: field(oneOrMore(text), 'The operations to skip, such as DELETE /users/*.'),
  values: field(anyMap, 'Fixed values, by field name.'),
  headers: field(mapOf(scalar), 'The headers of every request.'),
  duplicates: field(number, 'The share of writes that are retried or sent twice at once.'),
  explore: field(
    v.boolean(),
    'With true, steps or a recording add to the discovered routes and login. With false, users send random requests.',
  ),
  prepareRows: field(v.boolean(), 'With false, a search never inserts or changes a row itself to reach a write.'),
  users: field(number, 'The number of concurrent users.'),
  think: field(duration, 'The pause between two requests of a user, such as 200ms.'),
  timeout: field(duration, 'How long a user waits for a response, such as 5s.'),
});

const response = v.strictObject({
  status: field(number, 'The HTTP status.'),
  headers: field(mapOf(scalar), 'The headers of the response.'),
  body: field(v.unknown(), 'A string, or data to send as JSON.'),
  once: field(text, 'A value that no two calls may share, such as body.order_id.'),
});

const service = v.strictObject({
  build: optional(v.union([text, anyMap])),
  image: optional(text),
  command: optional(words),
  entrypoint: optional(words),
  working_dir: optional(text),
  environment: optional(listOrMap),
  env_file: optional(words),
  ports: optional(v.array(v.union([text, v.number()]))),
  volumes: optional(texts),
  depends_on: optional(listOrMap),
  healthcheck: optional(anyMap),
  restart: optional(text),
  scale: optional(number),
  alias: field(mapOf(text), 'Node modules to load instead of others.'),
  files: field(mapOf(scalar), 'The text of files that are on the disk from the start.'),
});

const setupStep = v.strictObject({
  command: text,
  service: field(text, 'The service whose folder and variables the command gets.'),
  until: field(v.literal('listening'), 'Stops a server that migrates at start-up, once it listens.'),
});

export const SETTINGS = v.strictObject({
  duration: field(duration, 'The virtual time of one run, such as 90s.'),
  load: field(load, 'The requests that users send.'),
  login: field(
    v.union([v.literal(false), steps, mapOf(scalar)]),
    'The steps that log a user in, or the credentials of an existing account.',
  ),
  checks: field(
    mapOf(v.union([text, v.strictObject({ service: v.optional(text), database: v.optional(text), sql: text })])),
    'SQL queries that must return no rows at the end of a run, by title.',
  ),
  defaultChecks: field(
    mapOf(v.union([v.array(text), withUnits(orBoolean(v.union([v.boolean(), text])))])),
    'Switches for the default checks, such as leaks: false, and the tables or columns that experiments ignore.',
  ),
  intended: field(
    mapOf(text),
    'The findings and gaps that are intended, as the report prints them, each with its reason.',
  ),
  stubs: field(mapOf(mapOf(response)), 'The responses of outside APIs, by host name and then by method and path.'),
  setup: field(
    oneOrMore(v.union([text, setupStep])),
    'Commands that migrate or seed the databases, or SQL files and their folders.',
  ),
  services: field(
    mapOf(v.union([v.literal(false), service])),
    'Compose attributes that apply only to the simulation. false leaves a service out, and a new name adds one.',
  ),
  profiles: field(oneOrMore(text), 'The Compose profiles to enable.'),
  env_file: field(words, 'The files with Compose variables to read instead of .env.'),
});

export type SettingsData = v.InferOutput<typeof SETTINGS>;
