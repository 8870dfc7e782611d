/** Decides what each service of a Compose project becomes in the scenario. */
import { existsSync } from 'node:fs';
import { addressesOf } from '../../project/base/addresses.ts';
import { at, formatList, groupByEach, textAt, unique } from '../../project/base/data.ts';
import { dashed, productOfImage } from '../../project/base/products.ts';
import { baseName, type Files } from '../../project/base/sources.ts';
import { workloadOf } from '../../project/base/system.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { ConfigError } from '../../sim/index.ts';
import type { ComposeProject } from '../draft/compose-project.ts';
import type { Target } from '../load/recording.ts';
import { addService } from './add-service.ts';
import { addSetupSteps, servicesFor } from './add-setup.ts';
import { checksOf, defaultChecksOf, intendedOf, secondsOf } from './checks.ts';
import { addContainerNames } from './container-names.ts';
import { containerOptionsOf } from './container-options.ts';
import type { Simulated } from '../settings/attributes.ts';
import { orderPrograms } from '../lifecycle/dependencies.ts';
import type { Draft } from '../draft/draft.ts';
import { EntryScript } from '../commands/entry-script.ts';
import { ownModuleOf, withGoBuild } from '../go/go-guesses.ts';
import { goProgramsOf } from '../go/go-programs.ts';
import { withFileVariables } from '../files/granted-files.ts';
import { JOB_NAME, NAME_OF_JOB, SERVER_RESTARTS } from '../guesses/lifecycle.ts';
import { OWN_IMAGE, OWN_PACKAGE, pullsPackage } from '../guesses/programs.ts';
import type { Rule } from '../guesses/rule.ts';
import { fromSources, onHost, ownPackageOf } from '../host/host-app.ts';
import { connectBackends, noteOtherBackends } from '../host/host-services.ts';
import { imageOf, type Image } from '../base/image.ts';
import { leaveOut } from './left-out.ts';
import { BACKOFF, restartOf, supervisorOf } from '../lifecycle/lifecycle.ts';
import { loadOptions, targetsOf } from '../load/loads.ts';
import type { Container, Entry, ScenarioPlan } from '../base/model.ts';
import { folderText, manifestIn, nodeProgramsOf, runsNode, type NodeProgram } from '../commands/node-programs.ts';
import { addOutside } from './outside.ts';
import { httpPortOf, portsOf } from '../base/ports.ts';
import { programOptionsOf } from './program-options.ts';
import { addProxy } from '../load/proxies.ts';
import { addDocumentRoutes } from '../load/served-documents.ts';
import { addSetup } from '../servers/services.ts';
import { takeSetupSteps } from './setup-steps.ts';
import { SETUP_STEP } from '../guesses/commands.ts';
import { StepReader } from '../commands/steps.ts';
import { unsupportedIn } from '../servers/unsupported.ts';
import { withInheritedVolumes, writesSharedVolume } from '../files/volumes.ts';

const HOST_NAME = /^(?!(?:.*\.)?localhost$|[\d.]+$)[\w-]{1,63}(?:\.[\w-]{1,63})*$/;
const MAX_INSTANCES = 250;

/** @throws ConfigError if the project has no Node or Go program. */
export function planOf(project: ComposeProject, files: Files, folder: string): ScenarioPlan {
  const planner = new Planner(project, files, folder);
  planner.addAll();
  const { entries, jobs } = planner;
  const taken = takeSetupSteps(entries, jobs, (job) => planner.usesOnlyServices(job));
  for (const { name } of taken) planner.guess(SETUP_STEP, name, 'it runs once before the scenario, as a set-up step.');
  const containers = containerOptionsOf(planner, planner.sources);
  const notes = unique([...planner.notes, ...project.notes(simulatedBy(planner))]).map((note) =>
    note.replaceAll(`${folder}/`, ''),
  );
  if (planner.programs.size === 0) {
    const expected =
      planner.unstarted.length > 0
        ? `a service that starts a Go or Node program, but the command of ${formatList(planner.unstarted)} starts none:`
        : 'a project with a Go or Node service, which has `build`, or a golang or node image with a mounted folder';
    throw new ConfigError('Compose file', pathFrom('.', project.file), [expected, ...notes.slice(0, 12)].join('\n  '));
  }
  return {
    name: nameOf(project),
    seconds: secondsOf(project.settings),
    checks: checksOf(project.settings, entries),
    defaultChecks: defaultChecksOf(project.settings),
    intended: intendedOf(project.settings),
    entries,
    setup: [...taken, ...planner.setup],
    jobs,
    names: planner.names(taken),
    options: { containers },
    envFiles: project.envFiles,
    notes,
    documentAdvice: planner.documentAdvice,
    unsupported: unsupportedIn(planner),
    uninstalled: [...planner.uninstalled],
  };
}

function simulatedBy({ programs, project, leftOut }: Planner): Simulated {
  const names = [...programs.keys()].map(({ name }) => name);
  const others = project.containers.map(({ name }) => name).filter((name) => !names.includes(name));
  return { programs: names, servers: others.filter((name) => !leftOut.has(name)) };
}

/** The name is the default seed and is stored in repros, so it must not depend on the folder of a checkout. */
function nameOf({ name, folder }: ComposeProject): string {
  const packaged = existsSync(`${folder}/package.json`) ? textAt(manifestIn(folder), 'name') : '';
  const plain = dashed(/^[\w-]+$/.test(name) ? name : baseName(packaged))
    .slice(0, 40)
    .replaceAll(/[^a-z\d-]|^-+|-+$/g, '');
  return /^[a-z]/.test(plain) ? plain : 'compose';
}

class Planner implements Draft {
  readonly entries: Entry[] = [];
  readonly jobs: string[] = [];
  /** The steps of `x-orrery.setup`. */
  readonly setup: Entry[] = [];
  readonly notes: string[] = [];
  readonly documentAdvice = new Map<string, string>();
  readonly uninstalled = new Set<string>();
  /** The entries of each container that runs Node or Go. The last has its name. */
  readonly programs = new Map<Container, readonly Entry[]>();
  readonly sources = new Map<Entry, NodeProgram>();
  readonly onHost = new Set<string>();
  readonly files: Files;
  readonly folder: string;
  readonly project: ComposeProject;
  private readonly images = new Map<Container, Image>();
  readonly aliases: (readonly [alias: string, machine: string])[] = [];
  readonly ports: (readonly [hosts: readonly string[], port: number])[] = [];
  private readonly published: Target[] = [];
  readonly leftOut = new Set<string>();
  /** The Node and Go services whose commands start no program. */
  readonly unstarted: string[] = [];

  constructor(project: ComposeProject, files: Files, folder: string) {
    this.project = project;
    this.files = files;
    this.folder = folder;
  }

  note(service: string, text: string): void {
    this.notes.push(`${service}: ${text}`);
  }

  guess({ name }: Rule, service: string, text: string): void {
    this.note(service, `${text} [${name}]`);
  }

  imageOf(container: Container): Image {
    if (!this.images.has(container)) this.images.set(container, imageOf(container, this.files));
    return this.images.get(container) as Image;
  }

  freeName(wanted: string): string {
    const taken = new Set([...this.project.containers, ...this.entries].flatMap(({ name }) => name));
    return taken.has(wanted) ? this.freeName(`${wanted}_`) : wanted;
  }

  addAll(): void {
    const containers = this.project.containers.map((one, _, all) => withInheritedVolumes(one, all));
    const rest = containers.filter((one) => !addService(this, withFileVariables(this, one)));
    let others = rest.filter(
      (one) => !this.addPrograms(hasImage(one) ? withGoBuild(one, this.project, this) : this.fromHost(one)),
    );
    if (this.programs.size === 0) others = this.addOwnPackage(others);
    connectBackends(this);
    const proxies = others.filter((one) => productOfImage(this.imageOf(one).base) === 'proxy');
    for (const one of others) if (!proxies.includes(one)) leaveOut(this, one);
    addSetupSteps(this);
    const proxied = new Set(proxies.flatMap((one) => addProxy(this, one)));
    for (const [container, entries] of this.programs) {
      orderPrograms(this, container, entries);
      this.noteMissing(container);
      const port = httpPortOf(container, this.imageOf(container), true);
      if (port !== undefined && !proxied.has(container) && !this.jobs.includes(container.name))
        this.publish(container, [`${container.name}:${port}`]);
    }
    if (this.programs.size === 0) return;
    addContainerNames(this);
    addOutside(this);
    this.addLoads();
  }

  private addLoads(): void {
    const servers = [...this.programs.keys()].filter(({ name }) => !this.jobs.includes(name));
    const all = servers.map((one) => {
      const port = httpPortOf(one, this.imageOf(one), false);
      return this.targetOf(one, port === undefined ? [] : [`${one.name}:${port}`]);
    });
    for (const [i, target] of targetsOf(this.project, this.published, all).entries()) {
      const name = this.freeName(i === 0 ? 'users' : `${target.container.name}-users`);
      const load = { name, factory: 'httpLoad', options: loadOptions(target, this.project, this) };
      this.entries.push(load);
      const advice = addDocumentRoutes(this, load, target.entry);
      if (advice !== undefined) this.documentAdvice.set(name, advice);
    }
  }

  private addPrograms(container: Container): boolean {
    const { name } = container;
    const image = this.imageOf(container);
    const [ofGo, ofNode] = this.onHost.has(name) ? [] : [0, 1].map(() => new EntryScript(image, this.files));
    const go = goProgramsOf(container, image, this, ofGo);
    if (go === undefined && !runsNode(image, new StepReader(image, this.files).all())) return false;
    for (const problem of image.problems) this.note(name, problem);
    const { programs, migrations } = go ?? nodeProgramsOf(container, image, this, ofNode);
    for (const { line } of (go === undefined ? ofNode : ofGo)?.rest ?? [])
      this.note(name, `"${line}" is left out, because no program follows it.`);
    if (programs.length === 0) this.unstarted.push(name);
    else if (migrations.length > 0) this.note(name, 'its SQL migrations are applied once, and not at a restart.');
    if (migrations.length > 0) addSetup(container, { migrations }, servicesFor(this, container), this);
    if (programs.length === 0 && migrations.length === 0) this.leftOut.add(name);
    if (programs.length === 0) return true;
    const isJob = this.isJob(container);
    const supervisor = isJob ? undefined : this.supervisorOf(container);
    const entries = programs.map((program, i): Entry => {
      const isLast = i === programs.length - 1;
      const own = isLast ? name : this.freeName(`${name}-step${i + 1}`);
      const options = programOptionsOf(this, container, program);
      if (isJob || !(isLast || program.isBackground)) this.jobs.push(own);
      else Object.assign(options, { instances: this.instancesOf(container), node: supervisor && { supervisor } });
      const entry = { name: own, options };
      this.sources.set(entry, program);
      return entry;
    });
    this.entries.push(...entries);
    this.programs.set(container, entries);
    this.aliases.push(...container.aliases.map((alias) => [alias, name] as const));
    const folder = programs.at(-1)?.folder ?? '.';
    if (go === undefined && !isInstalled(folder)) {
      this.uninstalled.add(folder);
      const linker = existsAbove(folder, '.pnp.cjs')
        ? "programs cannot use Yarn Plug'n'Play, so set nodeLinker: node-modules in .yarnrc.yml and "
        : '';
      this.note(name, `${linker}install the packages in ${folderText(this.folder, folder)} first.`);
    }
    return true;
  }

  private isJob(container: Container): boolean {
    const { name, workload } = container;
    if (workload.isJob) return true;
    if (!NAME_OF_JOB.test(dashed(name)) || portsOf(container).length > 0) return false;
    this.guess(JOB_NAME, name, 'its name is that of a job, so it runs once and gets no faults.');
    return true;
  }

  private supervisorOf(container: Container): object | undefined {
    if (restartOf(container, this) !== undefined || portsOf(container).length === 0)
      return supervisorOf(container, this);
    this.guess(SERVER_RESTARTS, container.name, 'it has no restart policy, but is restarted as in production.');
    return BACKOFF;
  }

  private instancesOf({ name, workload }: Container): number | undefined {
    const count = Math.min(workload.runtime.instances, MAX_INSTANCES);
    const other = this.project.containers.find((one) => one.name.replace(/-\d+$/, '') === name && one.name !== name);
    const allowed = other === undefined ? count : 1;
    if (allowed < workload.runtime.instances) this.note(name, `only ${allowed} of its replicas can be simulated.`);
    return allowed > 1 ? allowed : undefined;
  }

  /**
   * Runs the package next to the Compose file. Many projects pull its published image, or start only their databases
   * with Compose. Returns the containers that remain.
   */
  private addOwnPackage(others: readonly Container[]): Container[] {
    const folder = ownModuleOf(this.project.folder, this.files) ?? ownPackageOf(this.project.folder, this.files);
    if (this.entries.length === 0 || folder === undefined) return [...others];
    const isOf = (home: string, { workload }: Container): boolean => pullsPackage(workload.image, home, this.files);
    const pulled = others.filter((one) => isOf(folder, one) || isOf(this.project.folder, one));
    for (const one of pulled) {
      const { image: _image, command: _command, entrypoint: _entrypoint, working_dir: _folder, ...rest } = one.service;
      const isPackage = isOf(folder, one) && this.files.read(`${folder}/go.mod`) === undefined;
      const lost = `the image's variables, folder and command${isPackage ? '' : ", or the service's own command"}`;
      const advice = `To use a Dockerfile, set x-orrery.services.${one.name}.build.`;
      this.guess(
        OWN_IMAGE,
        one.name,
        `its image has this project's name, so the sources run without ${lost}. ${advice}`,
      );
      this.addPrograms(
        isPackage
          ? { ...one, service: { ...one.service, ...fromSources(folder) } }
          : this.fromHost({ ...one, service: rest }),
      );
    }
    if (pulled.length > 0) return others.filter((one) => !pulled.includes(one));
    const name = this.freeName('app');
    this.guess(OWN_PACKAGE, name, 'no service is built from Node or Go, so the package next to the Compose file runs.');
    this.addPrograms(this.fromHost({ name, service: {}, workload: workloadOf(name), env: {}, aliases: [] }));
    noteOtherBackends(this, name, folder);
    return [...others];
  }

  private fromHost(container: Container): Container {
    this.onHost.add(container.name);
    return onHost(container, this.project, this, this.programs.size === 0);
  }

  /** Returns the names of the services that a container depends on or has an address of. */
  usedBy({ workload }: Container): readonly string[] {
    const addressed = addressesOf(workload).flatMap(({ host }) => this.project.system.resolve(host, workload));
    return unique([...addressed.map(({ name }) => name), ...workload.waitsFor]);
  }

  private targetOf(container: Container, addresses: readonly string[]): Target {
    return { container, addresses, entry: this.programs.get(container)?.at(-1) as Entry };
  }

  publish(container: Container, addresses: readonly string[]): void {
    // Several proxies may lead to one service, which gets one load.
    const known = this.published.find((one) => one.addresses.some((address) => addresses.includes(address)));
    if (known === undefined) return void this.published.push(this.targetOf(container, addresses));
    this.published[this.published.indexOf(known)] = {
      ...known,
      addresses: [...new Set([...known.addresses, ...addresses])],
    };
  }

  /** Reports the services that a container's programs will miss. */
  private noteMissing(container: Container): void {
    const stubs = Object.keys(this.project.settings.data.stubs ?? {}).map((address) => address.split(':')[0]);
    const missing = this.usedBy(container).filter((name) => this.leftOut.has(name) && !stubs.includes(name));
    if (missing.length > 0)
      this.note(container.name, `it uses ${formatList(missing)}, which it cannot reach in the scenario.`);
  }

  /** Whether a job needs no machine of the scenario but services, and leaves no files for one. */
  usesOnlyServices(job: Entry): boolean {
    const [container] = [...this.programs].find(([, entries]) => entries.includes(job)) as [Container, unknown];
    const isOther = (name: string): boolean =>
      name !== container.name && this.entries.some((one) => one.name === name && one.factory === undefined);
    return !this.usedBy(container).some(isOther) && !writesSharedVolume(this, container);
  }

  names(setup: readonly Entry[]): ScenarioPlan['names'] {
    // Brokers advertise their own names, so an alias must not redirect one.
    const brokers = this.entries.flatMap(({ name, options }) =>
      Array.from({ length: Number(options['brokers'] ?? 0) }, (_, i) => `${name}-${i + 1}`),
    );
    const taken = new Set([...this.entries.map(({ name }) => name), ...brokers].map((name) => name.toLowerCase()));
    const isFree = (alias: string): boolean => !taken.has(alias.toLowerCase());
    const aliases = this.aliases.filter(([, machine]) => !setup.some(({ name }) => name === machine));
    const groups = groupByEach(aliases, ([alias]) => (HOST_NAME.test(alias) && isFree(alias) ? [alias] : []));
    return Object.fromEntries(
      [...groups].map(([alias, all]) => [
        alias,
        all.length === 1 ? (all[0]?.[1] as string) : all.map(([, name]) => name),
      ]),
    );
  }
}

const hasImage = ({ service }: Container): boolean => (at(service, 'image') ?? at(service, 'build')) !== undefined;

/** A folder with only some packages, such as Orrery itself, does not count. */
const isInstalled = (folder: string): boolean =>
  Object.keys(at(manifestIn(folder), 'dependencies') ?? {}).every((name) =>
    existsAbove(folder, `node_modules/${name}`),
  );

/** Returns whether the path exists in the folder or in one of its ancestors. */
function existsAbove(folder: string, path: string): boolean {
  const parts = folder.split('/');
  return parts.some((_, i) => existsSync([...parts.slice(0, i + 1), path].join('/')));
}
