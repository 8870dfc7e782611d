/** Saves, compares and restores the objects and the settings of buckets. */
import { isUtf8 } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import {
  UnrestorableState,
  type Change,
  type Row,
  type SavedState,
  type ServiceState,
} from '../../../programs/clients/load/service-state.ts';
import { parseIfJson } from '../../base/row-values.ts';
import { UndoLog } from '../../base/undo-log.ts';
import { md5 } from '../http/api.ts';
import type { Bucket, ObjectData, Store, Version } from './store.ts';

/** A row has the digest of a body that is longer than this, or binary. */
const MAX_TEXT_BYTES = 65_536;

interface SavedKey {
  readonly bucket: Bucket;
  readonly key: string;
  readonly versions: Version[];
}

type Settings = Pick<Bucket, 'versioning' | 'rules' | 'configurations' | 'uploads' | 'aborted'>;

const copySettings = ({ versioning, rules, configurations, uploads, aborted }: Settings): Settings => ({
  versioning,
  rules,
  configurations: new Map(configurations),
  uploads: new Map([...uploads].map(([id, upload]) => [id, { ...upload, parts: new Map(upload.parts) }])),
  aborted: new Map(aborted),
});

/** Only the tags of a version can change, so its body is shared. */
const copyVersion = (version: Version): Version => ({ ...version, data: version.data && { ...version.data } });

const rowOf = ({ body, headers, tags }: ObjectData): Row => ({
  ...(body.length <= MAX_TEXT_BYTES && isUtf8(body) ? { body: parseIfJson(body.toString()) } : { md5: md5(body) }),
  headers: Object.fromEntries(Object.entries(headers).filter(([, value]) => value !== undefined)),
  tags: Object.fromEntries(tags),
});

function changeOf(table: string, key: string, old: ObjectData | undefined, now: ObjectData | undefined): Change[] {
  const before = old && rowOf(old);
  const after = now && rowOf(now);
  return isDeepStrictEqual(before, after) ? [] : [{ table, key, ...(before && { before }), ...(after && { after }) }];
}

export class StoreState implements ServiceState {
  readonly kind = 'objects';
  private readonly store: Store;
  private readonly log = new UndoLog<string, SavedKey>();

  constructor(store: Store) {
    this.store = store;
  }

  save(): SavedState {
    const { buckets } = this.store;
    this.checkOutbox();
    const saved = new Map([...buckets.values()].map((bucket) => [bucket, copySettings(bucket)]));
    for (const bucket of saved.keys()) bucket.beforeChange = (key) => this.record(bucket, key);
    return this.log.save({
      changes: (touched) => this.changes(saved, [...touched.values()]),
      restore: (touched) => {
        this.checkOutbox();
        for (const { bucket, key, versions } of touched.values()) bucket.setVersions(key, versions);
        buckets.clear();
        for (const [bucket, settings] of saved) buckets.set(bucket.name, Object.assign(bucket, copySettings(settings)));
      },
    });
  }

  private record(bucket: Bucket, key: string): void {
    this.log.record(`${bucket.name} ${bucket.created} ${key}`, () => ({
      bucket,
      key,
      versions: bucket.versions.get(key)?.map(copyVersion) ?? [],
    }));
  }

  /** Every object of a new bucket is new. */
  private changes(saved: ReadonlyMap<Bucket, Settings>, touched: readonly SavedKey[]): Change[] {
    const created = [...this.store.buckets.values()].filter((bucket) => !saved.has(bucket));
    return [
      ...touched.filter(({ bucket }) => saved.has(bucket)),
      ...created.flatMap((bucket) => bucket.keys.map((key): SavedKey => ({ bucket, key, versions: [] }))),
    ].flatMap(({ bucket, key, versions }) =>
      changeOf(bucket.name, key, versions.at(-1)?.data, bucket.current(key)?.data),
    );
  }

  private checkOutbox(): void {
    if (this.store.outbox.size > 0) throw new UnrestorableState('S3 is still sending event notifications');
  }
}
