/** The data of S3. It models the replicated storage of a managed service, so it outlives every fault of the machine. */
import { partitionPoint } from '../../../sim/base/binary-search.ts';
import { md5, type HeaderValues } from '../http/api.ts';
import type { Checksum } from './checksums.ts';
import { s3Error } from './errors.ts';

/** The settings of an object that its writer chooses. */
export interface Properties {
  /** The headers that a read returns, such as `content-type` and `x-amz-meta-*`. */
  readonly headers: HeaderValues;
  tags: ReadonlyMap<string, string>;
}

export interface Content {
  readonly body: Buffer;
  /** With its quotes. */
  readonly etag: string;
  readonly checksum?: Checksum | undefined;
}

export interface ObjectData extends Properties, Content {
  /** The multipart upload that created the object. */
  readonly upload?: { readonly id: string; readonly sizes: readonly number[] };
}

export interface Version {
  readonly key: string;
  /** `null` without versioning. */
  readonly id: string;
  readonly serial: number;
  readonly modified: number;
  /** A delete marker has none. */
  readonly data: ObjectData | undefined;
}

export interface StoredVersion extends Version {
  readonly data: ObjectData;
}

export interface Upload extends Properties {
  readonly id: string;
  readonly key: string;
  readonly initiated: number;
  readonly checksum: Omit<Checksum, 'value'> | undefined;
  readonly parts: Map<number, Content & { readonly modified: number }>;
}

export interface NotificationRule {
  readonly id: string;
  readonly queue: string;
  readonly events: readonly string[];
  readonly prefix: string;
  readonly suffix: string;
}

export const isBucketName = (name: string): boolean =>
  /^[a-z\d][a-z\d.-]{1,61}[a-z\d]$/.test(name) && !/\.\.|^(\d+\.){3}\d+$/.test(name);

export const MAX_KEY_BYTES = 1_024;

export const etagOf = (body: Buffer): string => `"${md5(body)}"`;

/** Orders keys by their UTF-8 bytes, in which surrogate pairs come after all other code units. */
export function compareKeys(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

/** The ids of versions and uploads start with their serial number, so a listing can continue after a deleted one. */
export const serialOf = (id: string): number => Number.parseInt(id.slice(0, 8), 16);

export class Bucket {
  readonly name: string;
  readonly created: number;
  versioning: 'Enabled' | 'Suspended' | undefined = undefined;
  /** The versions of each key, oldest first. */
  readonly versions = new Map<string, Version[]>();
  /** The keys of `versions`, sorted. */
  readonly keys: string[] = [];
  /** The time at which a client last wrote or deleted each key. */
  readonly changedAt = new Map<string, number>();
  readonly uploads = new Map<string, Upload>();
  /** The keys of the aborted uploads, by upload id. */
  readonly aborted = new Map<string, string>();
  /** The documents of subresources such as `cors`, as the client has sent them. */
  readonly configurations = new Map<string, Buffer>();
  rules: readonly NotificationRule[] = [];
  /** Set once a state has been saved. It is called before the versions of a key change. */
  beforeChange: ((key: string) => void) | undefined = undefined;
  private serial = 0;

  constructor(name: string, created: number) {
    this.name = name;
    this.created = created;
  }

  nextId(): string {
    const serial = (++this.serial).toString(16).padStart(8, '0');
    return serial + md5(`${this.name}/${this.created}/${serial}`).slice(8);
  }

  /** Returns undefined if the key has no version, or if its latest is a delete marker. */
  current(key: string): StoredVersion | undefined {
    const latest = this.versions.get(key)?.at(-1);
    return latest?.data === undefined ? undefined : (latest as StoredVersion);
  }

  /** Adds an object, or without `data` a delete marker. */
  add(key: string, data: ObjectData | undefined, now: number): Version {
    this.beforeChange?.(key);
    const unique = this.nextId();
    const id = this.versioning === 'Enabled' ? unique : 'null';
    const version = { key, id, serial: serialOf(unique), modified: now, data };
    const known = this.versions.get(key);
    const kept = (id === 'null' ? known?.filter((old) => old.id !== id) : known) ?? [];
    kept.push(version);
    this.setVersions(key, kept);
    return version;
  }

  /** Removes a version permanently, and returns it if it existed. */
  remove(key: string, id: string): Version | undefined {
    const versions = this.versions.get(key) ?? [];
    const index = versions.findLastIndex((version) => version.id === id);
    if (index < 0) return undefined;
    this.beforeChange?.(key);
    const [removed] = versions.splice(index, 1);
    this.setVersions(key, versions);
    return removed;
  }

  /** A key without versions is removed. */
  setVersions(key: string, versions: Version[]): void {
    if (versions.length > 0) {
      if (!this.versions.has(key)) this.keys.splice(this.indexOf(key), 0, key);
      this.versions.set(key, versions);
    } else if (this.versions.delete(key)) this.keys.splice(this.indexOf(key), 1);
  }

  private indexOf(key: string): number {
    return partitionPoint(this.keys, (other) => compareKeys(other, key) < 0);
  }
}

export class Store {
  readonly buckets = new Map<string, Bucket>();
  /** The event notifications that SQS has not acknowledged yet, oldest first. */
  readonly outbox = new Set<{ readonly queue: string; readonly body: string }>();
  /** Whether a client has written to any bucket. */
  isWritten = false;

  bucket(name: string): Bucket {
    const bucket = this.buckets.get(name);
    if (bucket === undefined) throw s3Error('NoSuchBucket');
    return bucket;
  }
}
