/** A client's connection. As in Kafka, a request is not read until the previous one has its response. */
import type { Socket } from 'node:net';
import type { Broker } from '../broker/broker.ts';
import type { Coordinators } from '../coordinators/coordinators.ts';
import { API_NAMES, APIS, MISSING_APIS, type ApiName } from '../protocol/apis.ts';
import { MalformedMessage, Reader, Writer } from '../protocol/bytes.ts';
import { FrameReader, withLength } from '../protocol/frames.ts';
import { decode, encode, skipTaggedFields, text, type Api, type Format } from '../protocol/schema.ts';
import { SECOND, type Cancel } from '../runtime/scheduler.ts';
import type { Call, Handlers } from './call.ts';
import { CONFIGS } from './configs.ts';
import { describe, hasError } from './describe.ts';
import { FETCH } from './fetch.ts';
import { GROUPS } from './groups.ts';
import { OFFSETS } from './offsets.ts';
import { PRODUCE } from './produce.ts';
import { TOPICS } from './topics.ts';
import { TRANSACTIONS } from './transactions.ts';

const FIRST_VERSION: Format = { version: 0, isFlexible: false };
const TLS_HANDSHAKE = 0x16;
/** Kafka's `connections.max.idle.ms`. */
const MAX_IDLE = 600 * SECOND;
const MECHANISMS = ['PLAIN', 'OAUTHBEARER'];

const advertised = () => [
  ...Object.values(APIS),
  ...Object.entries(MISSING_APIS).map(([key, [, max]]) => ({ key: Number(key), min: 0, max })),
];

const HANDLERS: Handlers<ApiName> = {
  ...PRODUCE,
  ...FETCH,
  ...TOPICS,
  ...CONFIGS,
  ...GROUPS,
  ...OFFSETS,
  ...TRANSACTIONS,
  ApiVersions: () => ({ apis: advertised() }),
  SaslHandshake({ mechanism }, { gap }) {
    if (MECHANISMS.includes(mechanism)) return { mechanisms: MECHANISMS };
    gap(`the SASL mechanism ${mechanism} is not supported. Use PLAIN, which accepts any password, or no SASL`);
    return { error: 'UNSUPPORTED_SASL_MECHANISM', mechanisms: MECHANISMS };
  },
  SaslAuthenticate: () => ({}),
};

export class Connection {
  private readonly broker: Broker;
  private readonly coordinators: Coordinators;
  private readonly socket: Socket;
  private readonly session: string;
  private readonly clientHost: string;
  private readonly frames = new FrameReader();
  private isBusy = false;
  private activeAt: number;
  private cancelIdleCheck: Cancel | undefined;

  constructor(broker: Broker, coordinators: Coordinators, socket: Socket) {
    this.broker = broker;
    this.coordinators = coordinators;
    this.socket = socket;
    this.session = broker.scheduler.host.sessionOf(socket);
    this.clientHost = `/${socket.remoteAddress?.replace(/^::ffff:/, '')}`;
    this.activeAt = broker.scheduler.host.monotonic();
    this.closeIfIdle();
    socket.on('close', () => this.cancelIdleCheck?.());
    socket.once('data', (chunk: Buffer) => {
      if (chunk[0] === TLS_HANDSHAKE) this.gap("the brokers do not support TLS. Turn off the client's ssl option");
    });
    socket.on('data', (chunk: Buffer) => {
      this.activeAt = broker.scheduler.host.monotonic();
      this.frames.add(chunk);
      if (!this.isBusy) void this.drain();
    });
  }

  private readonly gap = (reason: string): void => this.broker.scheduler.host.gap(`Kafka: ${reason}`);

  private closeIfIdle(): void {
    const { scheduler } = this.broker;
    const left = this.activeAt + MAX_IDLE - scheduler.host.monotonic();
    if (left > 0) this.cancelIdleCheck = scheduler.after(left, () => this.closeIfIdle());
    else this.socket.destroy();
  }

  private async drain(): Promise<void> {
    const { broker, frames } = this;
    const { scheduler } = broker;
    this.isBusy = true;
    if (!broker.isRegistered) await scheduler.until(() => broker.isRegistered, Infinity);
    try {
      for (let frame = frames.next(); frame !== undefined && !scheduler.isStopped; frame = frames.next())
        if (!(await this.handle(new Reader(frame)))) return void this.socket.destroy();
      this.isBusy = false;
    } catch (error) {
      if (!(error instanceof MalformedMessage)) throw error;
      scheduler.host.log(`closed the connection of ${this.session}, because ${error.message}`);
      this.socket.destroy();
    }
  }

  /** Returns false if the connection must be closed. */
  private async handle(reader: Reader): Promise<boolean> {
    const key = reader.int(2);
    const version = reader.int(2);
    const correlationId = reader.int(4);
    const name = API_NAMES.get(key);
    const api: Api | undefined = name && APIS[name];
    if (name === undefined || api === undefined || version < api.min || version > api.max) {
      if (name === 'ApiVersions')
        return this.respond(name, correlationId, FIRST_VERSION, { error: 'UNSUPPORTED_VERSION', apis: advertised() });
      const what = name ? `version ${version} of ${name}` : (MISSING_APIS[key]?.[0] ?? `the API with key ${key}`);
      this.gap(
        `${what} is not supported. ${api ? `Use versions ${api.min} to ${api.max}` : 'Avoid it in simulations'}`,
      );
      return false;
    }
    const format = { version, isFlexible: version >= api.flexible };
    const clientId = decode(text, reader, FIRST_VERSION) ?? '';
    if (format.isFlexible) skipTaggedFields(reader);
    const request = decode(api.request, reader, format);
    const { broker, coordinators, clientHost, gap } = this;
    const report = broker.scheduler.host.request(this.session, () =>
      `${name} ${describe(api.request, request)}`.trim(),
    );
    const call: Call = { broker, coordinators, clientId, clientHost, version, gap, waits: (why) => report.waits(why) };
    const response = await HANDLERS[name](request as never, call);
    if (broker.scheduler.isStopped) return false;
    const isError = hasError(response);
    const result = (): string => describe(api.response, response) || 'OK';
    const isLoading = isError && coordinators.isLoading() && result().includes('COORDINATOR_LOAD_IN_PROGRESS');
    report.ends(result, isError, isLoading ? 'the coordinator is still loading' : undefined);
    // A producer that expects no response learns of an error from the closed connection.
    if (name === 'Produce' && (request as { readonly acks: number }).acks === 0) return !isError;
    return this.respond(name, correlationId, format, response);
  }

  private respond(name: ApiName, correlationId: number, format: Format, response: object): true {
    const writer = new Writer().int(4, 0).int(4, correlationId);
    if (format.isFlexible && name !== 'ApiVersions') writer.unsignedVarint(0);
    encode(APIS[name].response, response, writer, format);
    this.activeAt = this.broker.scheduler.host.monotonic();
    if (this.socket.writable) this.socket.write(withLength(writer.finish()));
    return true;
  }
}
