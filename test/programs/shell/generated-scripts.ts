/** Generates entry scripts from a seed, and runs them both with a real shell and with the evaluator. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import seedrandom from 'seedrandom';
import { evaluate } from '../../../programs/node/shell/evaluate.ts';

const NAMES = ['A', 'B', 'C', 'ROLE'];
const VALUES = ['', 'web', 'worker', 'a b', ' x  y ', '1', '02', 'a/b.js', 'a:b::c', '*.js', '-n'];

/** Each stub prints its name, folder, variables and arguments on descriptor 3, so that a pipe cannot take them. */
const STUB = `#!/bin/sh
printf '%s\\037' "\${0##*/}" "$PWD" ${NAMES.map((name) => `"\${${name}-unset}"`).join(' ')} "$@" >&3
printf '\\036' >&3`;

export const STUBS = { 'bin/node': STUB, 'bin/migrate': STUB };

export const FILES = {
  'web.js': 'web',
  'worker.js': '',
  'sub/job.js': 'job',
  'vars.env': '# Settings.\nB=sourced\n\nC="two words"\n',
  'plain.env': '# Settings.\nB=plain\nC=1\n',
  'lib.sh': 'C=lib\nrun() { node lib "$@"; }\n[ -n "$A" ] || return 3\nexport B=late',
  'inner.sh': '#!/bin/sh\nnode inner "$#" "$C"\nexport A=inner\nexec "$@"',
};

/** The choices of a grammar. `<name>` is replaced by one of that name's, and the first of each ends the recursion. */
const POSIX = {
  name: NAMES,
  parameter: ['<name>', '<name>', '1', '2', 'MISSING'],
  plain: ['web', 'worker', 'x', '1', '3', '--flag', 'a/b.js'],
  pattern: ['web', 'w*', '*', '?', '[a-w]*', '[!w]*', '*/', '.*', '*.js', '"*"', '*" "*', '$<name>', '"$<name>"'],
  number: [
    '1',
    '0',
    '2',
    '$#',
    '${#<name>}',
    '$((<number> + 2 * <number>))',
    '$((<number> % 3 - 1))',
    '$((<number> > 1 ? 7 : 010))',
  ],
  expansion: [
    '$<parameter>',
    '${<parameter>}',
    ...['-', ':-', '+', ':+'].map((operator) => `\${<parameter>${operator}<operand>}`),
    '${<name>:=<plain>}',
    ...['#', '##', '%', '%%'].map((operator) => `\${<parameter>${operator}<pattern>}`),
    '<number>',
    '$(echo x <word>)',
    '`echo <plain>`',
    '$(printf "%s-" <word> <word>)',
    '$(basename "/<plain>" .js)',
    '$(dirname "x$<name>")',
    '$(echo "x$<name>" | tr a-z A-Z)',
    '$(echo "x$<name>" | cut -d: -f2)',
    '$(pwd)',
    '$*',
  ],
  operand: ['<plain>', '', 'p q', '"p q"', '<expansion>'],
  word: [
    '<plain>',
    '<expansion>',
    '"<expansion>"',
    '"<expansion>"',
    "'$A b'",
    '""',
    'a\\ b',
    '<plain>=<expansion>',
    '"$@"',
    '$@',
    '"x$@y"',
    '*.js',
    'sub/*',
    '"\\$A \\x"',
  ],
  text: ['<plain>', '"<expansion>"', '"$<parameter>"', '""'],
  condition: [
    '[ "$<parameter>" = <plain> ]',
    'test <text> != <text>',
    '[ -z <text> ]',
    '[ -n <text> ]',
    '[ ! <text> = web ]',
    '[ <text> ]',
    '[ $<name> = web ]',
    '[ <number> -gt <number> ]',
    '[ "$<name>" -le 1 ]',
    '[ "x$A" = xweb -o -f web.js -a "x$B" != x ]',
    '[ -f <file> ]',
    '[ -d <file> ]',
    '[ -s <file> ]',
    '[ ! -e <file> ]',
    'true',
    'false',
    '{ ! <condition>; }',
    '<condition> && <condition>',
    '<condition> || <condition>',
    'echo "x$<name>" | grep -q "^xw"',
    '{ <command>; }',
  ],
  file: ['web.js', 'worker.js', 'sub', 'none', 'job.js'],
  program: [
    'node <word>',
    'node <word> <word>',
    'migrate <word>',
    '<name>=<text> node <word>',
    'env <name>=<text> migrate',
    'env -u <name> node',
  ],
  command: [
    '<program>',
    '<program>',
    '<program>',
    '<name>=<text>',
    '<name>=<expansion>',
    'export <name>=<text>',
    'export <name>',
    'unset <name>',
    'set -- <word> <word>',
    'set <option>',
    '[ $# -gt 0 ] && shift',
    'cd <folder>',
    '<condition> && <command>',
    '<condition> || <command>',
    '<condition> && exec node <word>',
    '<condition> || exit <status>',
    'if <condition>; then <list>; fi',
    'if <condition>\nthen <list>\nelif <condition>; then <list>; else <list>; fi',
    'case <text> in <pattern>) <list>;; <pattern>|<pattern>) <list>;; *) <list>;; esac',
    'for C in <word> <word>; do <list>; done',
    'for C; do <condition> && continue; <command>; <condition> || break; done',
    'i=0; while [ $i -lt 2 ]; do i=$((i + 1)); <program>; done',
    'until [ $# -eq 0 ]; do node "$1"; shift; done',
    '( <list> )',
    '{ <list>; }',
    'f <word> <word>',
    'node status $?',
    '. "$ROOT/<sourced>"',
    'export $(grep -v "^#" "$ROOT/plain.env" | xargs)',
    'eval "node $<name>"',
    "eval '<name>=$<parameter>'",
    'sh "$ROOT/inner.sh" node <word>',
    `sh -c 'node "$0" "$@" $<name>' <plain> <word>`,
    '{ read -r B C <<END\n<plain> $<name> <plain>\nEND\n}',
    'echo "x$<name>:y" | while IFS=: read -r B C; do <program>; done',
    '{ <program> & wait; }',
    "trap 'echo done' EXIT",
    'IFS=<separator>',
  ],
  separator: [':', '" :"', '" "'],
  option: ['-e', '+e', '-a', '-f', '-u'],
  folder: ['"$ROOT/sub"', '"$ROOT"', '"$ROOT/sub/.."'],
  sourced: ['vars.env', 'lib.sh'],
  status: ['0', '1', '7'],
  list: ['<command>', '<command>; <command>', '<command>\n<command>'],
  script: ['f() { local C="$1"; <program>; [ -n "$2" ] || return 4; B=$#; }\n<list>\n<list>\n<list>\n<end>\n'],
  end: ['<program>', 'exec node "$@"', 'exec migrate <word>'],
};

const BASH = {
  ...POSIX,
  expansion: [
    ...POSIX.expansion,
    '${<name>/<plain>/y}',
    '${<name>//[a-e]/_}',
    '${<name>:1:2}',
    '${<name>^^}',
    '${#list[@]}',
    '${list[1]}',
  ],
  word: [...POSIX.word, '"${list[@]}"', '"${@:2}"', 'x{a,b}', '{1..3}'],
  condition: [
    ...POSIX.condition,
    '[[ $<name> == <pattern> ]]',
    '[[ -z $<name> || ! -f <file> ]]',
    '[[ $<name> =~ ^w(eb|x)$ ]]',
    '(( <number> > 1 ))',
  ],
  command: [
    ...POSIX.command,
    'list+=(<word> <word>)',
    '<name>+=<plain>',
    'read -r B C <<< <text>',
    'for ((i = 0; i < 2; i++)); do <program>; done',
  ],
  script: [`list=()\n${POSIX.script[0]}`],
};

export function generatedCase(seed, dialect) {
  const random = seedrandom(String(seed));
  const grammar = dialect === 'bash' ? BASH : POSIX;
  const pick = (choices) => choices[Math.floor(random() * choices.length)];
  const expand = (text, depth) =>
    text.replaceAll(/<([a-z]+)>/g, (_, name) => expand(depth > 6 ? grammar[name][0] : pick(grammar[name]), depth + 1));
  const env = Object.fromEntries(NAMES.filter(() => random() < 0.6).map((name) => [name, pick(VALUES)]));
  const args = Array.from({ length: pick([0, 1, 1, 2, 3]) }, () => pick(VALUES));
  return { script: expand('<script>', 0), env, args };
}

/** The script is in `folder` as entry.sh, and the stubs in its bin/ are executable. */
export function withRealShell(dialect, folder, { env, args }) {
  const { output, status } = spawnSync(dialect, ['entry.sh', ...args], {
    cwd: folder,
    env: { ...env, ROOT: folder, PATH: `${folder}/bin:/usr/bin:/bin` },
    stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
    timeout: 20_000,
  });
  const commands = output[3].split('\u001e').slice(0, -1);
  return { commands: commands.map((line) => line.split('\u001f').slice(0, -1)), succeeds: status === 0 };
}

/** A host on which only the files in `folder` exist, apart from the stubs. */
export function hostIn(folder, sh = 'dash') {
  const isOwn = (path) => path.startsWith(folder) && !path.startsWith(`${folder}/bin/`) && existsSync(path);
  const kindOf = (path) => (isOwn(path) ? (statSync(path).isFile() ? 'file' : 'folder') : 'missing');
  return {
    sh,
    kindOf,
    read: (path) => (kindOf(path) === 'file' ? { file: path, text: readFileSync(path, 'utf8') } : undefined),
    list: (path) => (kindOf(path) === 'folder' ? readdirSync(path) : []),
  };
}

export function withEvaluator(dialect, folder, { env, args }) {
  const start = { words: [dialect, 'entry.sh', ...args], cwd: folder, env: { ...env, ROOT: folder }, parent: 'none' };
  const { launches, status, conditions } = evaluate(hostIn(folder), start);
  const commands = launches.map(({ words: [tool, ...rest], cwd, env: own }) => [
    tool,
    cwd,
    ...NAMES.map((name) => own[name] ?? 'unset'),
    ...rest,
  ]);
  return { commands, succeeds: status === 0, assumesFailure: conditions.some(({ isTrue }) => !isTrue) };
}
