import { posix, win32 } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { HostPaths } from '../../programs/os/base/host-paths.ts';
import { Mounts } from '../../programs/os/base/mounts.ts';

/** Returns a host whose disk has these files and links, and ignores case. */
function hostWith(path, files, links = {}) {
  const withParents = (one) => (one === path.dirname(one) ? [one] : [one, ...withParents(path.dirname(one))]);
  const all = [...new Set([...files, ...Object.keys(links)].flatMap(withParents))];
  const find = (wanted) => all.find((one) => one.toLowerCase() === path.resolve(wanted).toLowerCase());
  return new HostPaths(path, {
    realPath: (one) => links[find(one)] ?? find(one),
    list: (folder) =>
      all
        .filter((one) => path.dirname(one) === find(folder))
        .map((one) => ({ name: path.basename(one), isSymbolicLink: () => one in links })),
  });
}

describe('on Windows', () => {
  const project = 'C:\\Users\\Ann Lee\\shop';
  const main = `${project}\\src\\main.js`;
  const host = hostWith(win32, [main, 'C:\\Users\\node_modules\\a.js', 'D:\\lib\\b.js'], {
    [`${project}\\node_modules\\lib`]: 'D:\\lib',
  });
  const mounts = new Mounts(project, { host }).withPackages(project);

  test.each([
    [main, 'src/main.js', true],
    ['c:/users/ann lee/SHOP', '.', true],
    [`${project}\\..data`, '..data', true],
    [`${project}ping`, '../shopping', false],
    ['D:\\lib', 'D:/lib', false],
    ['\\\\server\\share\\a', '//server/share/a', false],
  ])('%s is %s from the project', (path, relative, isInside) => {
    expect([host.pathFrom(project, path), host.isInside(path, project)]).toEqual([relative, isInside]);
  });

  test.each([
    [main, '/app/src/main.js'],
    ['C:\\Users\\node_modules\\a.js', '/node_modules/a.js'],
    ['C:\\Users\\Ann Lee\\app\\c.js', '/mnt/parent-1/app/c.js'],
    ['D:\\lib\\b.js', '/mnt/packages-1/lib/b.js'],
  ])('a machine has %s at %s', (path, onMachine) => {
    expect([mounts.toMachine(path), mounts.toHost(onMachine)]).toEqual([onMachine, path]);
  });

  test('options and junctions get the paths of the machine', () => {
    expect(mounts.translate(`--a=${main} file:///C:/Users/Ann%20Lee/shop/b`, [])).toBe(
      '--a=/app/src/main.js file:///app/b',
    );
    expect(mounts.linkTarget('/app/node_modules/lib', 'D:\\lib\\')).toBe('/mnt/packages-1/lib');
  });

  test("stack frames lead to the user's files", () => {
    const frames = [
      mounts.renameLocations('at f (file:///app/src/main.js:3:1)', (file) => file),
      `at ${host.urlOf(main)}:3:1`,
    ];
    for (const frame of frames) expect(host.frameIn(frame)).toEqual({ file: main, line: 3 });
    expect(host.frameIn('at f (node:internal/timers:3:1)')).toBeUndefined();
  });
});

test.each([
  ['/Users/ann/Shop', posix],
  ['C:\\Shop', win32],
])('case matters to a machine although the disk of %s ignores it', (project, path) => {
  const host = hostWith(path, [path.join(project, 'Models', 'User.js')]);
  const typed = project.toLowerCase();
  const mounts = new Mounts(host.real(typed), { host });
  const names = ['/app/Models/User.js', '/app/Models/user.js', '/app/models/User.js'];
  expect(names.map((name) => mounts.hasExactCase(name))).toEqual([true, false, false]);
  expect(mounts.translate(path.join(typed, 'Models'), [typed])).toBe('/app/Models');
});

test.each(['/app', '/app/api', '/tmp'])(
  "a project at %s on the host does not capture the machine's paths",
  (project) => {
    const mounts = new Mounts(project, { host: hostWith(posix, [`${project}/a.js`]) });
    expect(['/tmp/b', '/app/api/b'].map((path) => mounts.redirect(path))).toEqual(['/tmp/b', '/app/api/b']);
    expect(mounts.translate(`${project}/a.js /tmp/b http://app/api`, [])).toBe('/app/a.js /tmp/b http://app/api');
  },
);
