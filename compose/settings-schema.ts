/** The shape of `x-orrery`. The build converts it to the JSON Schema for editors. */
import * as v from 'valibot';

const field = <T extends v.GenericSchema>(schema: T, text: string) => v.optional(v.pipe(schema, v.description(text)));
const mapOf = <T extends v.GenericSchema>(schema: T) => v.record(v.string(), schema);

const text = v.pipe(v.string(), v.nonEmpty());
const texts = v.array(text);
const words = v.union([v.string(), v.array(v.string())]);
const anyMap = mapOf(v.unknown());
const listOrMap = v.union([texts, anyMap]);

const steps = v.array(
  v.strictObject({
    request: field(text, 'A method and a path, such as POST /articles/{{slug}}.'),
    body: field(v.unknown(), 'The JSON body.'),
    form: field(anyMap, 'The fields of a form.'),
    headers: field(mapOf(v.string()), 'The headers of the request.'),
    mail: field(text, 'Waits for a message to this address, such as {{email}}.'),
    capture: field(mapOf(text), 'Values for later steps: paths in the response, or patterns in the message.'),
  }),
);

const load = v.strictObject({
  service: field(text, 'The only service that gets load. By default, each one that publishes an HTTP port does.'),
  url: field(words, 'The address of the service in the Compose network, such as http://api:3000.'),
  openapi: field(v.union([v.boolean(), text]), 'The OpenAPI document: a file, or a path on the service.'),
  steps: field(steps, 'The requests of one session.'),
  exclude: field(texts, 'The operations to skip, such as DELETE /users/*.'),
  values: field(anyMap, 'Fixed values, by field name.'),
  headers: field(mapOf(v.string()), 'The headers of every request.'),
  duplicates: field(v.number(), 'The share of writes that are retried or sent twice at once.'),
  users: field(v.number(), 'The number of concurrent users.'),
  think: field(text, 'The pause between two requests of a user, such as 200ms.'),
  timeout: field(text, 'How long a user waits for a response, such as 5s.'),
});

const response = v.strictObject({
  status: field(v.number(), 'The HTTP status.'),
  headers: field(mapOf(v.string()), 'The headers of the response.'),
  body: field(v.unknown(), 'A string, or data to send as JSON.'),
  once: field(text, 'A value that no two calls may share, such as body.order_id.'),
});

const service = v.strictObject({
  build: v.optional(v.union([text, anyMap])),
  image: v.optional(text),
  command: v.optional(words),
  entrypoint: v.optional(words),
  working_dir: v.optional(text),
  environment: v.optional(listOrMap),
  env_file: v.optional(words),
  ports: v.optional(v.array(v.union([text, v.number()]))),
  volumes: v.optional(texts),
  depends_on: v.optional(listOrMap),
  restart: v.optional(text),
  scale: v.optional(v.number()),
  alias: field(mapOf(text), 'Node modules to load instead of others.'),
  files: field(mapOf(v.string()), 'The text of files that are on the disk from the start.'),
});

const setupStep = v.strictObject({
  command: text,
  service: field(text, 'The service whose folder and variables the command gets.'),
  until: field(v.literal('listening'), 'Stops a server that migrates at start-up, once it listens.'),
});

export const SETTINGS = v.strictObject({
  duration: field(text, 'The virtual time of one run, such as 90s.'),
  load: field(load, 'The requests that users send.'),
  login: field(
    v.union([v.literal(false), steps, mapOf(v.string())]),
    'The steps that log a user in, or the credentials of an existing account.',
  ),
  checks: field(
    mapOf(v.union([text, v.strictObject({ service: text, sql: text })])),
    'SQL queries that must return no rows at the end of a run, by title.',
  ),
  defaultChecks: field(mapOf(v.union([v.boolean(), text])), 'Switches for the default checks, such as leaks: false.'),
  stubs: field(mapOf(mapOf(response)), 'The responses of outside APIs, by host name and then by method and path.'),
  setup: field(
    v.array(v.union([text, setupStep])),
    'Commands that migrate or seed the databases, or SQL files and their folders.',
  ),
  services: field(
    mapOf(v.union([v.literal(false), service])),
    'Compose attributes that apply only to the simulation. false leaves a service out, and a new name adds one.',
  ),
  profiles: field(texts, 'The Compose profiles to enable.'),
  env_file: field(words, 'The files with Compose variables to read instead of .env.'),
});

export type SettingsData = v.InferOutput<typeof SETTINGS>;
