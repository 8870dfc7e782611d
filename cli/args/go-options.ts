/** The options of `orrery go build`. */
import type { Argv } from 'yargs';
import { stringOption, type ArgumentsOf } from './shared-options.ts';

export type GoArguments = ArgumentsOf<typeof goOptions>;

export const goOptions = <T>(command: Argv<T>) =>
  command
    .positional('action', { type: 'string', demandOption: true, describe: 'The only action is build' })
    .positional('package', { type: 'string', default: '.', describe: 'Folder of a main package, or a .go file' })
    .option('output', {
      ...stringOption('Output file, ending in .wasm, or an existing folder', 'the package’s name with .wasm'),
      alias: 'o',
    })
    .option('tags', stringOption('Comma-separated build tags', 'those in GOFLAGS'));
