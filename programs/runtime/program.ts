/** A program as `machines()` has validated it. */
import type { Recording } from '../history/recorder.ts';
import type { Thread } from './thread.ts';

export interface Program {
  /** The absolute path of the entry file. A worker's can also be a `data:` URL. */
  readonly main: string;
  /** The code that a worker runs instead of reading `main`. */
  readonly source?: { readonly text: string; readonly type: 'commonjs' | 'module' } | undefined;
  readonly args: readonly string[];
  /** Node's own options, such as `--require`. NODE_OPTIONS in `env` adds to them. */
  readonly execArgv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The folder of the program's package. */
  readonly root: string;
  /** The root of the npm, Yarn or pnpm workspace that contains `root`. Outside a workspace, it equals `root`. */
  readonly workspace: string;
  /** The text of the files that exist on the machine's disk from the start, by absolute path. */
  readonly files: Readonly<Record<string, string>>;
  /** The package name or absolute path of the module to load instead of another, by the name of that module. */
  readonly alias: Readonly<Record<string, string>>;
  /** The folder to which the file names in repros are relative. */
  readonly seenFrom: string;
  /** The recorders that turn the program's calls into the history. */
  readonly records: readonly Recording[];
  /** Code of the simulator, such as a load generator, that runs instead of `main`. */
  readonly builtIn?: (thread: Thread) => void;
  /** Called for each response of the program's HTTP and gRPC servers. */
  readonly onResponse?: (isError: boolean) => void;
}
