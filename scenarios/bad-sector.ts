/** A sector in the middle of a database's log has gone bad, and nobody reads it until the next restart. */
import { crash, holds, ms, s, violates } from '../sim/index.ts';
import { lsm, type LogRecovery, type LsmState, type StorageEngine } from '../models/index.ts';
import { oneDiskChecks, oneDiskNemesis } from './worlds/one-disk.ts';
import { sharing } from './worlds/sharing.ts';
import { slowDisks } from './worlds/slow-disks.ts';

/** Where the sector is. It is part of the world, since faults that heal never damage what is durable. */
const BAD = { file: 'wal-1', record: 10 };

/** The engine, on a disk that cannot read back what was written there. */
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

const design = sharing({
  seed: 'bad-sector',
  duration: s(10),
  // What the sector held is on no other disk: the way back is a backup (unread-backup.ts).
  recovery: false,
  build: ({ world, duration }, own: { readonly recovery: LogRecovery }) =>
    slowDisks({ world, duration, keys: 20, rate: 30, store: { engine: onBadSector(lsm(own)) } }),
  faults: ({ store }) => [crash({ node: store, at: s(4), for: ms(200) })],
  checks: oneDiskChecks,
  nemesis: oneDiskNemesis,
});

export default [
  // It takes the damage for a torn tail, and serves the rows of three seconds ago without a word.
  design({
    name: 'bad-sector',
    question: 'Are the answers of a database right when it recovers up to the first damage in its log, and goes on?',
    with: { recovery: 'point-in-time' },
    expect: violates('linearizable register'),
  }),
  // No answer is wrong, since none is given. The price is broken-log-torn.
  design({
    name: 'bad-sector-refused',
    question: 'Does a database that refuses a damaged log spare its clients wrong answers?',
    with: { recovery: 'absolute' },
    expect: holds(),
  }),
];
