import { resolve } from 'node:path';
import { installedRelease } from '../../scripts/services/redis-process.ts';
import { expectRecorded, parseObservations, realTest } from './recording.ts';
import { onSmallDisk, SMALL_DISK } from './small-disk.ts';

const release = installedRelease();

realTest(
  'Redis loses data and drops slow clients',
  { ...SMALL_DISK, 'redis-server 7.0 or 7.2': release !== undefined },
  () => {
    const output = onSmallDisk(process.execPath, resolve('test/real/probes/redis-installed.mjs'));
    expectRecorded('redis', `Redis ${release}`, parseObservations(output));
  },
);
