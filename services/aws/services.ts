/** The services `s3`, `sqs` and `aws`: one machine that serves one of the two APIs, or both. */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import { signingSecretsOf } from '../../programs/os/base/signing-secrets.ts';
import { normalizeName } from '../../programs/os/network/names.ts';
import { isDnsName } from '../../programs/os/network/options.ts';
import type { ServiceHost } from '../../programs/hosting/host.ts';
import { rareBehaviourFrom, sampleRare } from '../base/rare.ts';
import { runSoon } from '../base/run-soon.ts';
import type { Service, ServiceNodeOptions } from '../../programs/hosting/service.ts';
import { RARE_BEHAVIOURS, type Environment } from './http/api.ts';
import { listFrom } from './http/options.ts';
import { listen } from './http/server.ts';
import { s3Api } from './s3/api.ts';
import { s3Handle, type S3Handle } from './s3/handle.ts';
import { S3_SETTINGS, storeFactory, type S3Settings } from './s3/options.ts';
import { Signatures } from './s3/signatures.ts';
import { StoreState } from './s3/state.ts';
import { restoreState, saveState } from './saved-state.ts';
import { sqsApi } from './sqs/api.ts';
import { sqsHandle, type SqsHandle } from './sqs/handle.ts';
import { brokerFactory, SQS_SETTINGS, type SqsSettings } from './sqs/options.ts';
import { BrokerState } from './sqs/state.ts';

export interface AwsEndpointOptions {
  /**
   * Additional HTTP ports.
   * @defaultValue `[]`
   */
  readonly ports?: readonly number[];
  /**
   * Additional host names, such as `storage.internal`. Their subdomains address buckets.
   * @defaultValue `[]`
   */
  readonly hosts?: readonly string[];
  /**
   * The probability of each behaviour that AWS allows but seldom shows, such as a short batch or page. 0 turns them off.
   * @defaultValue From 0.02 to 0.25, depending on the behaviour.
   */
  readonly rareBehaviour?: number;
  /** The zone and other settings of the machine. With `throttles: false`, search generates fewer API errors. */
  readonly node?: ServiceNodeOptions;
}

export interface S3Options extends S3Settings, AwsEndpointOptions {}
export interface SqsOptions extends SqsSettings, AwsEndpointOptions {}
export interface AwsOptions extends S3Options, SqsOptions {}

const ENDPOINT: OptionFields<AwsEndpointOptions> = { ports: true, hosts: true, rareBehaviour: true, node: true };

/** The ports of AWS and LocalStack. */
const PORTS = [80, 443, 4566];

/** For each API: its version, the port of MinIO or ElasticMQ, and its names under `amazonaws.com`. */
const APIS = {
  s3: {
    version: '2006-03-01',
    port: 9000,
    names: ['s3', 's3.*', 's3.dualstack.*', 's3-accelerate'].flatMap((name) => [name, `*.${name}`]),
  },
  sqs: { version: '2012-11-05', port: 9324, names: ['sqs.*', 'queue', '*.queue'] },
};

function service<H extends object>(
  product: string,
  options: AwsOptions,
  apis: readonly (keyof typeof APIS)[],
): Service<H> {
  const { ports = [], hosts = [], node } = options;
  const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port < 65_536;
  const isHost = (name: string): boolean =>
    typeof name === 'string' && !name.includes('*') && isDnsName(normalizeName(name));
  listFrom(ports, `${product}.ports`, isPort, 'a list of integers from 1 to 65535');
  listFrom(hosts, `${product}.hosts`, isHost, "a list of host names, such as ['storage.internal']");
  const rare = rareBehaviourFrom(options.rareBehaviour, product);
  const allPorts = [...new Set([...PORTS, ...apis.map((api) => APIS[api].port), ...ports])];
  const createStore = apis.includes('s3') ? storeFactory(options, product) : undefined;
  const createBroker = apis.includes('sqs') ? brokerFactory(options, product) : undefined;
  return {
    product,
    inputs: () => ({ ...options, node: undefined }),
    deploy(place) {
      const { name, epoch } = place;
      const now = (): number => epoch + place.now();
      const [store, broker] =
        place.saved === undefined
          ? [createStore?.(epoch), createBroker?.(epoch)]
          : restoreState(place.saved as Uint8Array);
      const domains = [name, ...hosts].map(normalizeName).sort((a, b) => b.length - a.length);
      let signatures: Signatures | undefined;
      let latest: ServiceHost;
      const start = (host: ServiceHost): void => {
        latest = host;
        for (const api of apis) host.thread.machine.uses(api, `API ${APIS[api].version}`);
        const env: Environment = {
          host,
          now,
          fault: () => host.ctx.requestFault(),
          occurs: (behaviour) => !place.isSetup && sampleRare(host, rare ?? RARE_BEHAVIOURS[behaviour]),
        };
        const { settings } = host.thread.machine;
        signatures ??= new Signatures(place.environments ?? [], () => signingSecretsOf(settings));
        listen(
          env,
          { s3: store && s3Api(env, store, domains, signatures), sqs: broker && sqsApi(env, broker) },
          allPorts,
        );
      };
      const names = [
        ...apis.flatMap((api) => APIS[api].names.map((prefix) => `${prefix}.amazonaws.com`)),
        ...hosts.map(normalizeName),
        ...domains.map((domain) => `*.${domain}`).filter(isDnsName),
      ];
      return {
        machines: { [name]: { start, node: { throttles: true, ...node } } },
        names: Object.fromEntries(names.map((one) => [one, name])),
        states: [
          store && new StoreState(store),
          broker && new BrokerState(broker, now, (act) => runSoon(latest, act)),
        ].filter((state) => state !== undefined),
        save: () => saveState([store, broker]),
        handle: { ...(store && s3Handle(store, name)), ...(broker && sqsHandle(broker, name, now)) } as H,
      };
    },
  };
}

/**
 * Creates an S3 service. Clients reach it by the machine's name, as they would MinIO, or by the host names of AWS.
 * @example machines(world, { storage: s3({ buckets: ['uploads'] }), api: { main: 'api.js' } })
 * @throws ConfigError if an option is invalid.
 */
export const s3 = (options: S3Options = {}): Service<S3Handle> =>
  service('s3', checkOptions(options, { ...S3_SETTINGS, ...ENDPOINT }, 's3'), ['s3']);

/**
 * Creates an SQS service. Clients reach it by the machine's name, as they would ElasticMQ, or by the host names of AWS.
 * @example machines(world, { queue: sqs({ queues: ['jobs'] }), worker: { main: 'worker.js' } })
 * @throws ConfigError if an option is invalid.
 */
export const sqs = (options: SqsOptions = {}): Service<SqsHandle> =>
  service('sqs', checkOptions(options, { ...SQS_SETTINGS, ...ENDPOINT }, 'sqs'), ['sqs']);

/**
 * Creates one machine that serves both S3 and SQS, as LocalStack does.
 * @example machines(world, { localstack: aws({ buckets: ['uploads'], queues: ['jobs'] }), api: { main: 'api.js' } })
 * @throws ConfigError if an option is invalid.
 */
export const aws = (options: AwsOptions = {}): Service<S3Handle & SqsHandle> =>
  service('aws', checkOptions(options, { ...S3_SETTINGS, ...SQS_SETTINGS, ...ENDPOINT }, 'aws'), ['s3', 'sqs']);
