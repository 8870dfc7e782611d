/** What the operations of S3 receive and share. */
import {
  ACCOUNT,
  SECOND,
  type ApiRequest,
  type ApiResponse,
  type Environment,
  type HeaderValues,
} from '../http/api.ts';
import { formatXml, type XmlFields } from '../http/xml.ts';
import { s3Error } from './errors.ts';
import type { Bucket, Store, Version } from './store.ts';

/** The bucket and the key in a URL. Either is empty if the URL has none. */
export interface Address {
  readonly bucketName: string;
  readonly key: string;
}

export interface S3Request extends ApiRequest, Address {
  readonly env: Environment;
  readonly store: Store;
  readonly signatures: { checkForm(fields: HeaderValues): void };
  /** Samples whether a fault fails the next entry of a batch. */
  failsEntry(): boolean;
}

export type Operation = (request: S3Request, bucket: Bucket) => ApiResponse | Promise<ApiResponse>;

export const OWNER = { ID: ACCOUNT, DisplayName: 'orrery' } as const;

export const xmlResponse = (root: string, fields: XmlFields | string, headers: HeaderValues = {}): ApiResponse => ({
  status: 200,
  headers: { 'content-type': 'application/xml', ...headers },
  body: formatXml(root, fields, 'http://s3.amazonaws.com/doc/2006-03-01/'),
});

/** S3 keeps times to the second. */
export const dateOf = (time: number): Date => new Date(Math.floor(time / SECOND) * 1_000);

export const isoTime = (time: number): string => dateOf(time).toISOString();

export const versionHeaders = ({ versioning }: Bucket, version: Version): HeaderValues => ({
  'x-amz-version-id': versioning === undefined ? undefined : version.id,
  'x-amz-delete-marker': version.data === undefined ? 'true' : undefined,
});

export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw s3Error('InvalidURI');
  }
}

export const percentEncoded = (key: string): string => encodeURIComponent(key).replaceAll('%2F', '/');

export function integerIn({ query }: ApiRequest, name: string, fallback: number): number {
  const text = query.get(name) || String(fallback);
  if (/^\d{1,10}$/.test(text) && Number(text) < 2 ** 31) return Number(text);
  throw s3Error('InvalidArgument', `Provided ${name} not an integer or within integer range`);
}

export function partNumberOf({ query }: ApiRequest): number {
  const number = Number(query.get('partNumber'));
  if (Number.isInteger(number) && number >= 1 && number <= 10_000) return number;
  throw s3Error('InvalidArgument', 'Part number must be an integer between 1 and 10000, inclusive');
}
