/** Reads the methods of a .proto file with the project's own copy of `@grpc/proto-loader`. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { ConfigError } from '../../../sim/index.ts';

export interface GrpcMethod {
  /** The HTTP/2 path, such as `/shop.Stock/Get`. */
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  requestSerialize(message: unknown): Buffer;
  responseDeserialize(bytes: Buffer): unknown;
}

export interface Proto {
  readonly methods: readonly GrpcMethod[];
  readonly digest: string;
}

interface Loader {
  loadSync(file: string, options: object): Readonly<Record<string, Readonly<Record<string, Partial<GrpcMethod>>>>>;
}

const LOADER = '@grpc/proto-loader';
/** These options decode messages to plain data, with the field names of the file. */
const AS_DATA = { keepCase: true, longs: String, enums: String, bytes: String, defaults: true };

/** pnpm installs the loader only where `@grpc/grpc-js`, which depends on it, can find it. */
function loaderNear(files: readonly string[]): Loader | undefined {
  const resolve = (from: string, name: string): string[] => {
    try {
      return [createRequire(from).resolve(name)];
    } catch {
      return [];
    }
  };
  const places = [...files, ...files.flatMap((file) => resolve(file, '@grpc/grpc-js'))];
  const [found] = places.flatMap((place) => resolve(place, LOADER));
  return found === undefined ? undefined : (createRequire(found)(found) as Loader);
}

/** A search builds the scenario for every run. */
const protos = new Map<string, Proto>();

/** `folder` is that of the scenario. @throws ConfigError if the file cannot be loaded. */
export function readProto(file: string, includeDirs: readonly string[], folder: string): Proto {
  if (!existsSync(file)) throw new ConfigError('grpcLoad.proto', file, 'an existing file');
  const digest = createHash('sha256').update(readFileSync(file)).digest('hex').slice(0, 16);
  const key = [file, digest, ...includeDirs].join('\0');
  const known = protos.get(key);
  if (known !== undefined) return known;
  const loader = loaderNear([file, join(folder, 'package.json')]);
  if (loader === undefined)
    throw new ConfigError('grpcLoad.proto', file, `a project that has ${LOADER}: npm install --save-dev ${LOADER}`);
  try {
    const definitions = loader.loadSync(file, { ...AS_DATA, includeDirs: [...includeDirs, dirname(file)] });
    const members = Object.values(definitions).flatMap((definition) => Object.values(definition));
    const methods = members.filter((one): one is GrpcMethod => typeof one?.requestSerialize === 'function');
    protos.set(key, { methods, digest });
    return { methods, digest };
  } catch (error) {
    throw new ConfigError('grpcLoad.proto', file, `a valid .proto file (${(error as Error).message})`);
  }
}

/** Returns the method that `Get`, `Stock/Get`, `shop.Stock/Get` or `shop.Stock.Get` names. */
export function methodNamed({ methods }: Proto, name: string, where: string): GrpcMethod {
  const dotted = (text: string): string => `.${text.replace(/^\//, '').replace('/', '.')}`;
  const matches = methods.filter(({ path }) => dotted(path).endsWith(dotted(name)));
  const found = matches.length === 1 ? matches[0] : matches.find(({ path }) => dotted(path) === dotted(name));
  if (found !== undefined) return found;
  throw new ConfigError(where, name, `one of ${methods.map(({ path }) => path.slice(1)).join(', ')}`);
}

/** Returns a method whose messages are already encoded. Responses become base64 text. */
export function rawMethod(name: string, where: string): GrpcMethod {
  if (!/^\/?[\w.]+\/\w+$/.test(name)) throw new ConfigError(where, name, "a full name such as 'shop.Stock/Get'");
  return {
    path: name.startsWith('/') ? name : `/${name}`,
    requestStream: false,
    responseStream: false,
    requestSerialize(message) {
      if (ArrayBuffer.isView(message)) return Buffer.from(message as Uint8Array);
      if (typeof message === 'object' && Object.keys(message ?? {}).length === 0) return Buffer.alloc(0);
      throw new Error('without the option proto, it must be encoded bytes');
    },
    responseDeserialize: (bytes) => bytes.toString('base64'),
  };
}
