/**
 * The files that `go build -overlay` replaces in Go's standard library. For wasip1, Go has a fake network inside the
 * process and no signals. The overlay builds Go's own Unix implementation of `net` instead, on top of the host's socket
 * calls, so deadlines, cancellation, name resolution and errors are Go's own.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_SERVER } from '../../os/network/name-server.ts';
import { APP, USER } from '../../os/base/system.ts';
import { testAuthority } from '../../os/tls/authority.ts';
import { NET, SIGNALS } from './overlay-library.ts';
import { ATOMICS, COST, POLL_WHILE_BUSY, PREEMPTION, PREEMPTION_POINT, wrapAtomics } from './overlay-runtime.ts';
import { DATAGRAM_CALLS, LINUX_MESSAGES, SOCKET_CALLS, SOCKET_TYPES } from './overlay-syscall.ts';

const SUPPORTED = 'Go 1.24 to 1.26';

/** Returns the new text of a file, or undefined if the file is not as expected. */
type Change = (text: string) => string | undefined;

const edit =
  (pattern: RegExp, replacement: string): Change =>
  (text) =>
    pattern.test(text) ? text.replace(pattern, replacement) : undefined;

const CONSTRAINT = /^\/\/go:build .*$/m;
const include = edit(CONSTRAINT, '//go:build wasip1');
const exclude = edit(CONSTRAINT, '//go:build ignore');

/** Replaces a file that contains `expected`. */
const replace =
  (expected: string, source: string): Change =>
  (text) =>
    text.includes(expected) ? `//go:build wasip1\n\n${source}` : undefined;

const MESSAGE = /^(\t(E[A-Z0-9]+): +)"(.)(.*)",$/gm;

const useLinuxMessages: Change = (text) =>
  text.search(MESSAGE) < 0
    ? undefined
    : text.replace(
        MESSAGE,
        (_, start: string, code: string, first: string, rest: string) =>
          `${start}"${LINUX_MESSAGES[code] ?? first.toLowerCase() + rest}",`,
      );

const trustTestAuthority: Change = (text) =>
  edit(
    /roots := NewCertPool\(\)/,
    `$&; roots.AppendCertsFromPEM([]byte(${JSON.stringify(testAuthority().cert)}))`,
  )(text);

/** Adds a statement at the start of a function. Line numbers do not change. */
const prepend = (name: string, statement: string): Change =>
  edit(new RegExp(`^func ${name}\\(.*\\{$`, 'm'), `$& ${statement}`);

const preemptIn = (file: string, cost: number, ...names: string[]): (readonly [string, Change])[] =>
  names.map((name) => [file, prepend(name, `preemptionPoint(${cost})`)]);

const EXECUTABLE = `package os

func executable() (string, error) { return "${APP}/" + runtime_args()[0], nil }
`;

/** A machine has no /etc/passwd, and does not set $USER. */
const DEFAULT_USER = `	if u.Username == "" {
		u.Username = "${USER.username}"
	}
`;

/** Go rejects a child process without a system call, so the host would not know that the program wanted one. */
const REPORT_CHILD_IMPORT = `
//go:wasmimport orrery child_rejected
//go:noescape
func reportChild(path string) uint32
`;

const CHANGES: readonly (readonly [file: string, change: Change])[] = [
  ['syscall/net_fake.go', replace('type Sockaddr any', SOCKET_TYPES)],
  ['syscall/net_wasip1.go', replace('func Socket(', SOCKET_CALLS)],
  ['syscall/tables_wasip1.go', useLinuxMessages],
  ['syscall/syscall_wasip1.go', edit(/return "wasip1", nil/, 'return hostName()')],
  [
    'syscall/syscall_wasip1.go',
    edit(/ProcExit\(128 \+ int32\(signum\)\)/, 'if signum != 0 && !DeliverSignal(signum) { $& }'),
  ],
  ['syscall/syscall_wasip1.go', edit(/(func Getpid\(\) int \{\s+return) 3/, '$1 int(process_id())')],
  ['internal/syscall/unix/net_wasip1.go', replace('func RecvfromInet4(', DATAGRAM_CALLS)],
  ['internal/poll/sockopt.go', include],
  ['os/executable_wasm.go', replace('func executable(', EXECUTABLE)],
  ['os/exec/exec.go', edit(/^func \(c \*Cmd\) (Start|Std\w+Pipe)\(\) .*\{$/gm, '$& reportChild(c.Path)')],
  ['os/exec/exec.go', (text) => text + REPORT_CHILD_IMPORT],
  ['os/user/lookup_stubs.go', edit(/^\t\/\/ On Android, return a dummy user/m, `${DEFAULT_USER}$&`)],
  ['os/signal/signal_unix.go', replace('func enableSignal(', SIGNALS)],
  // This call waits for the runtime's signal queue, which is not used.
  ['os/signal/signal.go', edit(/^\tsignalWaitUntilIdle\(\)$/m, '')],
  ['net/net_fake.go', replace('func socket(', NET)],
  ...['fd_fake', 'fd_wasip1', 'file_wasip1', 'interface_stub', 'sockopt_fake', 'sockoptip_stub', 'tcpsockopt_stub'].map(
    (name) => [`net/${name}.go`, exclude] as const,
  ),
  ...['fd_posix', 'fd_unix', 'file_stub', 'sock_posix', 'sockopt_posix', 'tcpsockopt_posix', 'tcpsockopt_unix'].map(
    (name) => [`net/${name}.go`, include] as const,
  ),
  [
    'net/dnsconfig.go',
    edit(/\[\]string\{"127\.0\.0\.1:53", "\[::1\]:53"\}/, `[]string{"${DEFAULT_SERVER.address}:53"}`),
  ],
  ['net/http/transport_default_wasm.go', edit(/^\treturn nil$/m, '\treturn dialer.DialContext')],
  ['crypto/x509/root_unix.go', trustTestAuthority],
  ['runtime/proc.go', edit(/^\t\/\/ Check the global runnable queue once in a while/m, `${POLL_WHILE_BUSY}$&`)],
  ['runtime/proc.go', prepend('execute', 'sliceLeft = max(sliceLeft, timeSlice)')],
  ['runtime/lock_wasip1.go', prepend('beforeIdle', 'sliceLeft = max(sliceLeft, sliceAfterIdle)')],
  ['runtime/lock_wasip1.go', edit(/^package runtime$/m, '$&; import _ "unsafe"')],
  ['runtime/lock_wasip1.go', (text) => text + PREEMPTION],
  ...preemptIn('runtime/time.go', COST.hostCall, 'time_runtimeNow', 'time_runtimeNano'),
  ...preemptIn('runtime/time.go', COST.channel, 'timeSleep'),
  ...preemptIn('runtime/chan.go', COST.channel, 'chansend', 'chanrecv', 'chanlen'),
  ...preemptIn('runtime/select.go', COST.channel, 'selectgo'),
  ...preemptIn('syscall/fs_wasip1.go', COST.hostCall, 'preparePath'),
  ['syscall/fs_wasip1.go', (text) => text + PREEMPTION_POINT],
  ['sync/atomic/asm.s', edit(new RegExp(`^TEXT ·(${ATOMICS})\\(`, 'gm'), 'TEXT ·plain$1(')],
  ['sync/atomic/doc_64.go', wrapAtomics],
  ['sync/atomic/doc.go', wrapAtomics],
  ['sync/atomic/doc.go', (text) => text + PREEMPTION_POINT],
];

/** Returns the new text of each file by its absolute path. Throws if the standard library is not as expected. */
export function overlayFiles(toolchain: { goroot: string; version: string }): Record<string, string> {
  const files: Record<string, string> = {};
  for (const [file, change] of CHANGES) {
    const path = join(toolchain.goroot, 'src', file);
    const text = files[path] ?? (existsSync(path) ? readFileSync(path, 'utf8').replaceAll('\r\n', '\n') : undefined);
    const changed = text === undefined ? undefined : change(text);
    if (changed === undefined)
      throw new Error(
        `Orrery cannot adapt the standard library of ${toolchain.version}: ${path} ` +
          `${text === undefined ? 'does not exist' : 'does not have the expected content'}. ` +
          `Put one of ${SUPPORTED} first on PATH, or upgrade Orrery.`,
      );
    files[path] = changed;
  }
  return files;
}
