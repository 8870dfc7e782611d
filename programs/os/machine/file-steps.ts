/** Runs the file commands of a container's entry script on its machine. */
import { OPEN_FLAGS } from '../base/linux.ts';
import type { FileStep } from '../base/program.ts';
import { Descriptors } from '../files/descriptors.ts';
import { attempt, Errno } from '../files/errno.ts';
import { makeDirectories, removeTree } from '../files/operations.ts';
import { SystemCalls } from '../files/system-calls.ts';
import type { Platform } from './host.ts';

/** As in a shell, an error is printed, and the script continues. */
export function runFileStep({ files: { volume }, host }: Platform, { action, path }: FileStep): void {
  const descriptors = new Descriptors(volume, { print() {}, random: () => host.random() });
  const calls = new SystemCalls(volume, { descriptors, cwd: () => '/', umask: () => 0o022 });
  const now = host.wall() / 1e6;
  const failure = attempt(() => {
    if (action === 'mkdir') makeDirectories(calls, path, 0o777);
    else if (action !== 'touch') removeTree(calls, path, action === 'removeTree');
    else if (calls.exists(path)) calls.utimes(calls.find(path), now, now);
    else calls.withFile(path, OPEN_FLAGS.O_WRONLY | OPEN_FLAGS.O_CREAT, 0o666, () => {});
  });
  if (failure instanceof Errno) host.print(`${action} ${path}: ${failure.code}`, 'stderr');
}
