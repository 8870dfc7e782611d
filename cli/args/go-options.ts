/** The options of `orrery go build`. */
import type { Argv } from 'yargs';

export interface GoArguments {
  readonly action: string;
  readonly package: string;
  readonly output?: string | undefined;
  readonly tags?: string | undefined;
}

export const goOptions = <T>(command: Argv<T>) =>
  command
    .positional('action', { type: 'string', demandOption: true, describe: 'The only action is build' })
    .positional('package', { type: 'string', default: '.', describe: 'Folder of a main package, or a .go file' })
    .option('output', {
      alias: 'o',
      type: 'string',
      requiresArg: true,
      describe: 'Output file, ending in .wasm, or an existing folder',
      defaultDescription: 'the package’s name with .wasm',
    })
    .option('tags', {
      type: 'string',
      requiresArg: true,
      describe: 'Comma-separated build tags',
      defaultDescription: 'those in GOFLAGS',
    });
