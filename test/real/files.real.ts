import { execFileSync } from 'node:child_process';
import { release } from 'node:os';
import { join, resolve } from 'node:path';
import { temporaryFolders } from '../support/folders.ts';
import { expectRecorded, parseObservations, realTest, succeeds } from './recording.ts';
import { onSmallDisk, SMALL_DISK } from './small-disk.ts';

const SYSTEM = `tmpfs on Linux ${release().split('-')[0]}`;
const project = temporaryFolders('go');

realTest('Node on a full disk of Linux', SMALL_DISK, () => {
  const output = onSmallDisk(process.execPath, resolve('test/real/probes/full-disk.mjs'), '.', 'fill');
  expectRecorded('files-node', SYSTEM, parseObservations(output));
});

realTest('Go on a full disk of Linux', { ...SMALL_DISK, Go: succeeds('go', 'version') }, () => {
  const binary = join(project({}), 'probe');
  execFileSync('go', ['build', '-buildvcs=false', '-o', binary], { cwd: 'test/real/probes/full-disk' });
  expectRecorded('files-go', SYSTEM, parseObservations(onSmallDisk(binary, '.', 'fill')));
});
