/** The interface between the HTTP server and the APIs of S3 and SQS. Times are in microseconds. */
import { createHash } from 'node:crypto';
import type { ServerHost } from '../../../programs/hosting/host.ts';

export const SECOND = 1_000_000;
export const ACCOUNT = '000000000000';
export const DEFAULT_REGION = 'us-east-1';

/** The default probability of each behaviour that AWS allows, at each opportunity. */
export const RARE_BEHAVIOURS = {
  shortBatch: 0.25,
  abortedPoll: 0.25,
  slowPurge: 0.25,
  emptyPoll: 0.02,
  shortPage: 0.05,
};

export interface Environment {
  readonly host: ServerHost;
  /** Returns the true time since 1970. A managed service is not affected by faults of its machine's wall clock. */
  now(): number;
  /** Samples the faults for one request. */
  fault(): 'rejected' | 'failed' | undefined;
  /** Samples whether a rare behaviour occurs. */
  occurs(behaviour: keyof typeof RARE_BEHAVIOURS): boolean;
}

export type HeaderValues = Readonly<Record<string, string | undefined>>;

export interface ApiRequest {
  readonly method: string;
  /** The path, still percent-encoded. */
  readonly path: string;
  readonly query: ReadonlyMap<string, string>;
  readonly headers: HeaderValues;
  readonly body: Buffer;
  /** The scheme, host and port that the client has addressed. */
  readonly origin: string;
  readonly hostname: string;
  /** The region and the service of the signature. */
  readonly region: string;
  readonly service: string | undefined;
  readonly id: string;
  /** The time at which the headers arrived. */
  readonly startedAt: number;
  /** Whether the client has closed the connection. */
  isClosed(): boolean;
}

/** The parts of a request that select its operation. */
export type RequestHead = Pick<ApiRequest, 'method' | 'path' | 'query' | 'headers' | 'hostname'>;

export interface ApiResponse {
  readonly status: number;
  readonly headers?: HeaderValues;
  readonly body?: Buffer | string;
  /** The result as reports show it. The default is the status. */
  readonly summary?: () => string;
  /** The rare behaviour that the response shows. */
  readonly rare?: string | undefined;
}

/** A decoded request. */
export interface ApiCall {
  text(): string;
  /** Whether the response has a result for each entry, so that it can report a partial failure. */
  readonly isBatch: boolean;
  /** `failsEntry` samples whether a fault fails the next entry of a batch, and `waits` reports a long poll. */
  run(failsEntry: () => boolean, waits: (reason: string) => void): ApiResponse | Promise<ApiResponse>;
}

export interface Api {
  /** Never throws: an invalid request fails when it runs. */
  decode(request: ApiRequest): ApiCall;
  encodeError(error: AwsError, request: ApiRequest): ApiResponse;
  readonly faults: Readonly<Record<'throttled' | 'unavailable' | 'internal', () => AwsError>>;
}

/** An error response. */
export class AwsError extends Error {
  readonly status: number;
  readonly code: string;
  readonly headers: HeaderValues;

  constructor(status: number, code: string, message: string, headers: HeaderValues = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.headers = headers;
  }
}

/** A request that AWS would serve and Orrery cannot. The run gets no verdict. */
export class Unsupported extends AwsError {
  constructor(feature: string, advice = 'turn that feature off in the scenario') {
    super(501, 'NotImplemented', `${feature} is not simulated: ${advice}`);
  }
}

export const md5 = (data: Buffer | string): string => createHash('md5').update(data).digest('hex');

export const uuidOf = (seed: string): string => md5(seed).replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-a$4-');
