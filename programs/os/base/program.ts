/** A program as `machines()` has validated it. */
import type { Mounts } from './mounts.ts';
import type { Recording } from './recorder.ts';

/** A compiled WebAssembly module. */
export interface Binary {
  /** A hash of the file, of 16 hexadecimal digits. */
  readonly digest: string;
  /** The compiled module. It imports each function by its index, because Go imports some names twice. */
  readonly module: object;
  readonly imports: readonly { readonly module: string; readonly name: string }[];
  /** How the program can stop in a call and continue later. */
  readonly suspension: 'go' | 'asyncify' | 'none';
  /** The version of Go that built the program, such as `1.26.3`. */
  readonly goVersion: string | undefined;
  /** Says which part of the program will not work. */
  readonly warning: string | undefined;
}

export interface WasiProgram {
  readonly binary: Binary;
  /** The absolute path of the file or Go package that the scenario names. */
  readonly origin: string;
}

/** A lookup of a name, a listing of a folder, or a read of a file. */
export type HostRead = 'entry' | 'listing' | 'content';

/** A folder of a container that is mounted. Without a `name`, only this machine has it. */
export interface VolumeMount {
  readonly path: string;
  /** The machines that mount the same name see the same files. */
  readonly name?: string | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** Whether it is a tmpfs, which is empty whenever a process starts. */
  readonly isTemporary?: boolean | undefined;
}

/** A call of `rm -f`, `rm -rf`, `mkdir -p` or `touch` with an absolute path. */
export interface FileStep {
  readonly action: 'remove' | 'removeTree' | 'mkdir' | 'touch';
  readonly path: string;
}

/** What a container's entry script runs before its program: at the first start, and at each later one. */
export interface Steps {
  readonly first: readonly FileStep[];
  readonly later: readonly (FileStep | Program)[];
}

/** Paths are the machine's, except for `seenFrom` and the `main` of a WASI program. */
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
  readonly mounts: Mounts;
  readonly volumes?: readonly VolumeMount[];
  /** Whether it is process 1 of a container, which gets only the signals that it handles, and SIGKILL. */
  readonly isInit?: boolean;
  readonly steps?: Steps;
  /** Whether it is a step whose exit code the script ignores. */
  readonly mayFail?: boolean;
  /** The host name that the program sees, if that is not the machine's name. */
  readonly hostname?: string;
  /** The text of the files that exist on the machine's disk from the start, by absolute path. */
  readonly files: Readonly<Record<string, string>>;
  /** The package name or absolute path of the module to load instead of another, by the name of that module. */
  readonly alias: Readonly<Record<string, string>>;
  /** The `machine:port` behind each port of localhost. Present if the program runs as on the host of containers. */
  readonly hostPorts?: Readonly<Record<number, string>>;
  /** The host's folder to which the file names in repros are relative. */
  readonly seenFrom: string;
  /** The recorders that turn the program's calls into the history. */
  readonly records: readonly Recording[];
  /** Present if `main` is a WebAssembly program for WASI. */
  readonly wasi?: WasiProgram;
  /** Whether the standard input stays open for `Machine.input`. Otherwise it is empty. */
  readonly hasInput?: boolean;
  /** Receives each line of the standard output, unchanged, instead of the log. */
  readonly onStdout?: (line: string) => void;
  /** Returns true once the run is about to end. A Node program that keeps printing after that is interrupted. */
  readonly isAbandoned?: () => boolean;
  /** Code of the simulator, such as a load generator, that runs in a Node thread instead of `main`. */
  builtIn?(thread: object): void;
  /** Called with the host's path before the machine's file system reads from the host. */
  readonly onHostRead?: (read: HostRead, path: string) => void;
  /** Called for each response of the program's HTTP and gRPC servers. */
  readonly onResponse?: (isError: boolean) => void;
}
