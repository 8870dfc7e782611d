/** Declarations that popular packages have for every platform except wasip1. They are added; no file is changed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GoPackage } from './packages.ts';

interface Addition {
  /** Matches the import paths, also those of forks. */
  readonly path: RegExp;
  /** The addition applies if the package declares this name only for other platforms. */
  readonly missing: string;
  readonly source: string;
}

const UNIX = `import "syscall"

const (
${'LOCK_SH LOCK_EX LOCK_NB LOCK_UN PROT_NONE PROT_READ PROT_WRITE MAP_SHARED MAP_PRIVATE MAP_ANON MAP_ANONYMOUS MADV_NORMAL MADV_RANDOM MADV_SEQUENTIAL MADV_WILLNEED EAGAIN EWOULDBLOCK EINTR ENOSYS SIGHUP SIGINT SIGQUIT SIGTERM'
  .split(' ')
  .map((name) => `\t${name} = syscall.${name}`)
  .join('\n')}
)

var (
${['Mmap', 'Munmap', 'Madvise', 'Mlock', 'Munlock', 'Flock', 'Fsync', 'Fdatasync']
  .map((name) => `\t${name} = syscall.${name}`)
  .join('\n')}
)`;

export const ADDITIONS: readonly Addition[] = [
  { path: /^golang\.org\/x\/sys\/unix$/, missing: 'Mmap', source: UNIX },
  { path: /\/b?bolt$/, missing: 'maxMapSize', source: 'const maxMapSize, maxAllocSize = 1<<31 - 1, 1<<28 - 1' },
  { path: /\/b?bolt$/, missing: 'brokenUnaligned', source: 'var brokenUnaligned = false' },
  {
    path: /\/bbolt\/internal\/common$/,
    missing: 'MaxMapSize',
    source: 'const MaxMapSize, MaxAllocSize = 1<<31 - 1, 1<<28 - 1',
  },
  { path: /\/go-sockaddr$/, missing: 'routeInfo', source: 'type routeInfo struct{ cmds map[string][]string }' },
  {
    path: /\/go-sockaddr$/,
    missing: 'NewRouteInfo',
    source: `func NewRouteInfo() (routeInfo, error) { return routeInfo{}, nil }

func (routeInfo) GetDefaultInterfaceName() (string, error) { return "eth0", nil }`,
  },
];

const textsOf = ({ Dir = '' }: GoPackage, names: readonly string[] = []): string[] =>
  names.filter((name) => !name.endsWith('_test.go')).map((name) => readFileSync(join(Dir, name), 'utf8'));

/** Returns the text of the files to add to a package, by name. */
export function additionsTo(one: GoPackage): Record<string, string> {
  const files: Record<string, string> = {};
  for (const { missing, source } of ADDITIONS.filter(({ path }) => path.test(one.ImportPath))) {
    const declaration = new RegExp(`^(const|var|func|type) ${missing}\\b`, 'm');
    const elsewhere = textsOf(one, one.IgnoredGoFiles).find((text) => declaration.test(text));
    if (elsewhere === undefined || textsOf(one, one.GoFiles).some((text) => declaration.test(text))) continue;
    files[`orrery_${missing.toLowerCase()}.go`] = `${/^package \w+/m.exec(elsewhere)?.[0]}\n\n${source}\n`;
  }
  return files;
}
