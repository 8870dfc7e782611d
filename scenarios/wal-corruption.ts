/** A sector in the middle of a database's write-ahead log (WAL) is corrupt, and is not read until the next restart. */
import { crash, holds, ms, s, violates } from '../sim/index.ts';
import { lsm, type LogRecovery, type LsmState, type StorageEngine } from '../models/index.ts';
import { singleNodeStoreChecks, singleNodeStoreNemesis } from './worlds/single-node-store.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { slowDisks } from './worlds/slow-disks.ts';

/** The location of the bad sector. It is part of the setup, because faults that heal never damage durable data. */
const BAD = { file: 'wal-1', record: 10 };

/** Wraps a storage engine so that it cannot read the record in the bad sector. */
const onBadSector = (engine: StorageEngine<LsmState>): StorageEngine<LsmState> => ({
  ...engine,
  recovered: (disk) =>
    engine.recovered({
      read: (file) => disk.read(file),
      log: <T>(file: string) => disk.log<T>(file).slice(0, file === BAD.file ? BAD.record : Infinity),
      damage: () => [
        ...disk.damage(),
        ...(disk.log(BAD.file).length > BAD.record ? [`${BAD.file}[${BAD.record}]`] : []),
      ],
    }),
});

const design = defineVariants({
  tags: ['storage engines', 'WAL', 'write-ahead log', 'corruption', 'crash recovery', 'checksum'],
  seed: 'bad-sector',
  duration: s(10),
  // Recovery is not required: the sector has no replica, so only a backup can restore it (see untested-backup.ts).
  recovery: false,
  build: ({ world, duration }, own: { readonly recovery: LogRecovery }) =>
    slowDisks({ world, duration, keys: 20, rate: 30, store: { engine: onBadSector(lsm(own)) } }),
  faults: ({ store }) => [crash({ node: store, at: s(4), for: ms(200) })],
  checks: singleNodeStoreChecks,
  nemesis: singleNodeStoreNemesis,
});

export default linkFixes([
  design({
    name: 'wal-corruption',
    title: 'Corrupt WAL record silently truncated',
    question:
      'Does a database return correct data when it replays its WAL only up to the first corrupt record and then resumes?',
    explanation:
      'A record in the middle of the write-ahead log is corrupt. Recovery mistakes it for a torn tail and drops every later record, so the database silently serves rows that are three seconds old.',
    fixedBy: ['wal-corruption-rejected'],
    with: { recovery: 'point-in-time' },
    expect: violates('linearizable register'),
  }),
  design({
    name: 'wal-corruption-rejected',
    title: 'Corrupt WAL rejected at startup',
    question: 'Does a database avoid returning wrong data when it does not start with a corrupt WAL?',
    explanation:
      'The database finds the corrupt record at startup and stays offline, so it returns no wrong data. The cost is availability: it must be restored from a backup or a replica.',
    with: { recovery: 'absolute' },
    expect: holds(),
  }),
]);
