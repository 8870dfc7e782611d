/** `orrery go build`: compiles a Go package to a .wasm file that `machines()` can run without Go. */
import { readFileSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { goBinaryFor } from '../../programs/wasi/go/build.ts';
import { ConfigError } from '../../sim/index.ts';
import type { GoArguments } from '../args/go-options.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';

export function buildGoPackage(args: GoArguments, terminal: Terminal): ExitCode {
  if (args.action !== 'build') throw new ConfigError('go', args.action, 'the action build');
  const file = outputOf(args);
  const binary = readFileSync(goBinaryFor(resolve(args.package), 'package', args.tags));
  writeAtomically(file, [binary]);
  terminal.out(`wrote ${file} (${(binary.length / 1e6).toFixed(1)} MB)`);
  return ExitCode.asExpected;
}

function outputOf({ package: path, output = '.' }: GoArguments): string {
  if (output.endsWith('.wasm')) return output;
  if (statSync(output, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new ConfigError(
      '--output',
      output,
      'a name that ends in .wasm, as machines() requires, or an existing folder',
    );
  return join(output, `${basename(resolve(path), '.go')}.wasm`);
}
