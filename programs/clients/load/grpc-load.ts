/** The gRPC load generator. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkOptions, ConfigError, type Invocation, type OptionFields } from '../../../sim/index.ts';
import type { World } from '../../../sim/internal.ts';
import { plain, type Ending } from '../../os/base/recorder.ts';
import { maskingErrors } from '../../../sim/secrets/credentials.ts';
import { guarded } from './generator.ts';
import { Channel, framed, STATUSES } from './grpc-channel.ts';
import { routeTo } from './instances.ts';
import { checkFunctions, checkTls, generatorFrom, headersOf, LOAD_OPTIONS, mixOf, targetsOf } from './options.ts';
import type { CallSource, LoadGenerator, LoadOptions, LoadRequests, LoadTlsOptions } from './options.ts';
import { methodNamed, rawMethod, readProto, type GrpcMethod, type Proto } from './proto.ts';
import { pathFrom } from '../../os/base/host-paths.ts';
import { credentialMasker } from '../../../sim/secrets/registry.ts';

/** A request of `grpcLoad`. */
export interface GrpcLoadRequest {
  /** The method, such as `shop.Stock/Get`. With `proto`, `Get` is enough if only one service has it. */
  readonly method?: string;
  /**
   * The request message, with the field names of the .proto file, or a list of them for a method that takes a stream.
   * Without `proto`, it is the encoded message.
   * @defaultValue An empty message.
   */
  readonly message?: unknown;
  /** The metadata of the call. */
  readonly metadata?: Readonly<Record<string, string>>;
}

export interface GrpcCall {
  /** The full name of the method, such as `shop.Stock/Get`. */
  readonly method: string;
  readonly message: unknown;
}

export interface GrpcAnswer {
  /** The name of the status, such as `OK` or `NOT_FOUND`. */
  readonly status: string;
  /** The decoded response: a list for a method that returns a stream, and otherwise one message or null. */
  readonly message: unknown;
}

export interface GrpcLoadOptions extends LoadOptions, GrpcLoadRequest {
  /**
   * The server, such as `api:50051`. Requests rotate through a list of servers, with one connection to each. If the host
   * has several instances, each request goes to a random one, or to the next if that one accepts no connection.
   */
  readonly target: string | readonly string[];
  /** The .proto file, relative to the scenario file. The project's `@grpc/proto-loader` reads it. */
  readonly proto?: string | URL;
  /**
   * Further folders in which to look for the imports of `proto`.
   * @defaultValue `[]`
   */
  readonly includeDirs?: readonly string[];
  /**
   * The requests to send. Each takes the fields that it lacks, and further metadata, from these options.
   * @defaultValue The one request that these options describe.
   */
  readonly requests?: LoadRequests<GrpcLoadRequest>;
  /**
   * The statuses that count as success. Of the others, those that reject a request, such as `NOT_FOUND`, are failures.
   * The rest, such as `UNAVAILABLE`, have an unknown outcome.
   * @defaultValue `['OK']`
   */
  readonly okStatuses?: readonly string[];
  /**
   * Whether to use TLS, or its settings.
   * @defaultValue `false`
   */
  readonly tls?: boolean | LoadTlsOptions;
  /**
   * Maps a request to its operation in the history.
   * @defaultValue The name of the method, with the message as its input.
   */
  readonly operation?: (call: GrpcCall) => Invocation;
  /**
   * Maps a response to the outcome and output of its operation. It replaces `okStatuses`.
   * @defaultValue By status. The output is the message.
   */
  readonly ending?: (answer: GrpcAnswer, call: GrpcCall) => readonly [ending: Ending, output?: unknown];
}

const REQUEST: OptionFields<GrpcLoadRequest> = { method: true, message: true, metadata: true };

const OPTIONS: OptionFields<GrpcLoadOptions> = {
  target: "a host and port such as 'api:50051'",
  ...LOAD_OPTIONS,
  ...REQUEST,
  proto: true,
  includeDirs: true,
  requests: true,
  okStatuses: true,
  tls: true,
  operation: true,
  ending: true,
};

/** After these statuses the call may have taken effect. */
const INDEFINITE = ['CANCELLED', 'UNKNOWN', 'DEADLINE_EXCEEDED', 'INTERNAL', 'UNAVAILABLE', 'DATA_LOSS'];

interface Request {
  readonly call: GrpcCall;
  readonly method: GrpcMethod;
  readonly metadata: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

const byName = ({ method, message }: GrpcCall): Invocation => ({ f: method.replace(/.*\//, ''), input: message });

/**
 * Creates a machine that makes gRPC calls and records them, so that the run summary, the SLO checks and the dashboard
 * apply. The timeout is also the deadline of each call. Search injects no faults into the machine.
 * @example grpcLoad({ target: 'api:50051', proto: 'shop.proto', method: 'Stock/Get', message: { id: 1 }, rate: 100 })
 * @throws ConfigError if an option is invalid.
 */
export function grpcLoad(options: GrpcLoadOptions): LoadGenerator {
  return maskingErrors(options, () => loadFrom(options));
}

function loadFrom(options: GrpcLoadOptions): LoadGenerator {
  checkOptions(options, OPTIONS, 'grpcLoad');
  const { tls = false, operation = byName, ending = endingBy(options.okStatuses) } = options;
  checkFunctions({ operation, ending }, 'grpcLoad');
  const secure = typeof tls === 'boolean' ? {} : checkTls(tls, 'grpcLoad.tls');
  const targets = targetsOf(options.target, 'grpcLoad.target', "a host and port such as 'api:50051'", (text) => {
    const url = `${tls === false ? 'http' : 'https'}://${text}`;
    return /^[^/]+:\d+$/.test(text) && URL.canParse(url) ? new URL(url) : undefined;
  });
  const generator = generatorFrom(options, 'grpcLoad', (folder) => {
    const { file, proto } = protoOf(options, folder);
    const select = mixOf<GrpcLoadRequest, Request>(options.requests ?? [{}], 'grpcLoad.requests', (request, where) =>
      requestFrom(options, request, proto, options.requests === undefined ? 'grpcLoad' : where),
    );
    // The header allows eight digits.
    const deadline = `${Math.min(99_999_999, Math.ceil(generator.timeout / 1_000))}m`;
    return (thread): CallSource => {
      if (proto !== undefined) thread.machine.uses(pathFrom(folder, file), proto.digest);
      const channels: Record<string, Channel> = {};
      const mask = credentialMasker(thread.machine.run as World, thread.machine.name);
      return (n, random) => {
        const { call, method, metadata, body } = select(n, random);
        mask(metadata);
        mask(call);
        const headers = { ...metadata, ':path': method.path, 'grpc-timeout': deadline };
        const target = targets[n % targets.length] as URL;
        const route = routeTo(thread, target.hostname, random);
        const channel = (channels[`${n % targets.length} ${route?.address}`] ??= new Channel(thread, target, secure));
        return {
          invocation: { endpoint: method.path.replace(/^\/(?:[^/]*\.)?/, ''), ...operation(call) },
          send: (done) =>
            channel.call(headers, body, route, {
              failed: (reason, isUnsent) => done(isUnsent ? 'fail' : 'info', reason),
              answered(status, encoded) {
                const message = decoded(method, encoded);
                if (message === undefined) done('info', 'invalid response');
                else guarded(thread, () => done(...ending({ status, message }, call)));
              },
            }),
        };
      };
    };
  });
  return generator;
}

function protoOf({ proto, includeDirs = [] }: GrpcLoadOptions, folder: string): { file: string; proto?: Proto } {
  if (proto === undefined) return { file: '' };
  if (typeof proto !== 'string' && !(proto instanceof URL)) throw new ConfigError('grpcLoad.proto', proto, 'a path');
  if (!Array.isArray(includeDirs) || includeDirs.some((one) => typeof one !== 'string'))
    throw new ConfigError('grpcLoad.includeDirs', includeDirs, 'a list of paths');
  const file = typeof proto === 'string' ? resolve(folder, proto) : fileURLToPath(proto);
  const folders = includeDirs.map((one: string) => resolve(folder, one));
  return { file, proto: readProto(file, folders, folder) };
}

function requestFrom(
  defaults: GrpcLoadRequest,
  own: GrpcLoadRequest,
  proto: Proto | undefined,
  where: string,
): Request {
  const { method: name = defaults.method, message = defaults.message ?? {} } = checkOptions(own, REQUEST, where);
  if (typeof name !== 'string') throw new ConfigError(`${where}.method`, name, "a method such as 'shop.Stock/Get'");
  const method = proto === undefined ? rawMethod(name, `${where}.method`) : methodNamed(proto, name, `${where}.method`);
  const metadata = {
    ...headersOf(defaults.metadata, 'grpcLoad.metadata'),
    ...headersOf(own.metadata, `${where}.metadata`),
  };
  try {
    if (typeof message !== 'object' || message === null) throw new Error('it must be an object');
    const messages = method.requestStream && Array.isArray(message) ? (message as unknown[]) : [message];
    const body = framed(messages.map((one) => method.requestSerialize(one)));
    const input = ArrayBuffer.isView(message) ? Buffer.from(message as Uint8Array).toString('base64') : plain(message);
    return { call: { method: method.path.slice(1), message: input }, method, metadata, body };
  } catch (error) {
    throw new ConfigError(`${where}.message`, message, `a request of ${name} (${(error as Error).message})`);
  }
}

/** Returns undefined if the messages are not of the method's response type. */
function decoded(method: GrpcMethod, encoded: readonly Buffer[]): unknown {
  try {
    const messages = encoded.map((bytes) => method.responseDeserialize(bytes));
    return method.responseStream ? messages : (messages[0] ?? null);
  } catch {
    return undefined;
  }
}

function endingBy(okStatuses: readonly string[] = ['OK']): NonNullable<GrpcLoadOptions['ending']> {
  if (
    !Array.isArray(okStatuses) ||
    okStatuses.length === 0 ||
    !okStatuses.every((one: string) => STATUSES.includes(one))
  )
    throw new ConfigError('grpcLoad.okStatuses', okStatuses, "a list of statuses, such as ['OK', 'NOT_FOUND']");
  return ({ status, message }) => {
    if (okStatuses.includes(status)) return ['ok', message];
    return [INDEFINITE.includes(status) ? 'info' : 'fail', status];
  };
}
