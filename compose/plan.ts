/** Decides what each service of a Compose project becomes in the scenario. */
import { existsSync } from 'node:fs';
import { addressesOf } from '../design/import/base/addresses.ts';
import { at, formatList, groupBy, isFields, listAt, textAt, textOf, unique } from '../design/import/base/data.ts';
import { dashed, isAuxiliary, productOfImage } from '../design/import/base/products.ts';
import { baseName, joinPath, type Files } from '../design/import/base/sources.ts';
import { workloadOf } from '../design/import/base/system.ts';
import { keyed } from '../design/import/compose/merge.ts';
import { ConfigError } from '../sim/index.ts';
import type { ComposeProject } from './containers.ts';
import { checksOf, defaultChecksOf, secondsOf } from './checks.ts';
import { fromSources, hostPortsOf, onHost, ownPackageOf } from './host-app.ts';
import { configurationOf } from './program-env.ts';
import { createsTables, usualSetupOf } from './setup-scripts.ts';
import { outputStandIns } from './unbuilt.ts';
import { ownModuleOf, withGoBuild } from './go-guesses.ts';
import { goProgramsOf, isGo, usualGoSetupOf } from './go-programs.ts';
import { loadOptions, targetsOf, type Target } from './loads.ts';
import type { Draft } from './draft.ts';
import { addService } from './add-service.ts';
import type { Rule } from './guesses/rule.ts';
import { supervisorOf } from './lifecycle.ts';
import { addProxy } from './proxies.ts';
import { addOutside } from './outside.ts';
import { unsupportedImage, unsupportedIn } from './unsupported.ts';
import { imageOf, type Image } from './image.ts';
import type { Container, Entry, Env, ScenarioPlan } from './model.ts';
import { folderText, manifestIn, nodeProgramsOf, runsNode, type NodeProgram } from './node-programs.ts';
import { httpPortOf, portsOf, withPort, withServiceAddresses } from './ports.ts';
import { addSetup, addSqlStep, SECRET_FILE_TEXT } from './services.ts';
import { commandsOf } from './setup-commands.ts';
import { commandText, takeSetupSteps } from './setup-steps.ts';
import { StepReader } from './steps.ts';
import { pathFrom } from '../programs/os/base/host-paths.ts';

const JOB_NAME = /(?:^|-)(?:migrat\w*|seed\w*|init|setup|bootstrap)(?:-|$)/;
const NOT_SIMULATED = ['network_mode', 'extra_hosts', 'configs', 'volumes_from', 'dns'];
const HOST_NAME = /^(?!(?:.*\.)?localhost$|[\d.]+$)[\w-]{1,63}(?:\.[\w-]{1,63})*$/;
const MAX_INSTANCES = 250;
const AWS_VARIABLES = { AWS_REGION: 'us-east-1', AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' };

/** @throws ConfigError if the project has no Node or Go program. */
export function planOf(project: ComposeProject, files: Files, folder: string): ScenarioPlan {
  const planner = new Planner(project, files, folder);
  planner.addAll();
  const used = JSON.stringify(planner.entries);
  const notes = unique([...planner.notes, ...project.notes(used)]).map((note) => note.replaceAll(`${folder}/`, ''));
  if (planner.programs.size === 0) {
    const expected =
      'a project with a Go or Node service, which has `build`, or a golang or node image with a mounted folder';
    throw new ConfigError('Compose file', pathFrom('.', project.file), [expected, ...notes.slice(0, 12)].join('\n  '));
  }
  const { entries, jobs } = planner;
  const taken = takeSetupSteps(entries, jobs, (job) => planner.usesOnlyServices(job));
  const [seconds, checks] = [secondsOf(project.settings), checksOf(project.settings, entries)];
  return {
    name: nameOf(project),
    seconds,
    checks,
    defaultChecks: defaultChecksOf(project.settings),
    entries,
    setup: [...taken, ...planner.setup],
    jobs,
    names: planner.names(taken),
    envFiles: project.envFiles,
    notes,
    unsupported: unsupportedIn(planner),
    uninstalled: [...planner.uninstalled],
  };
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
  readonly uninstalled = new Set<string>();
  /** The entries of each container that runs Node or Go. The last has its name. */
  readonly programs = new Map<Container, readonly Entry[]>();
  readonly files: Files;
  readonly folder: string;
  readonly project: ComposeProject;
  private readonly images = new Map<Container, Image>();
  readonly aliases: (readonly [alias: string, machine: string])[] = [];
  readonly ports: (readonly [hosts: readonly string[], port: number])[] = [];
  private readonly published: Target[] = [];
  readonly leftOut = new Set<string>();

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
    const { containers } = this.project;
    const rest = containers.filter((one) => !addService(this, one));
    let others = rest.filter(
      (one) => !this.addPrograms(hasImage(one) ? withGoBuild(one, this.project, this) : this.fromHost(one)),
    );
    if (this.programs.size === 0) others = this.addOwnPackage(others);
    const proxies = others.filter((one) => productOfImage(this.imageOf(one).base) === 'proxy');
    for (const one of others) if (!proxies.includes(one)) this.leaveOut(one);
    this.addSetupSteps();
    const proxied = new Set(proxies.flatMap((one) => addProxy(this, one)));
    for (const [container, entries] of this.programs) {
      this.connect(container, entries);
      const port = httpPortOf(container, this.imageOf(container), true);
      if (port !== undefined && !proxied.has(container) && !this.jobs.includes(container.name))
        this.publish(container, [`${container.name}:${port}`]);
    }
    if (this.programs.size === 0) return;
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
      this.entries.push({ name, factory: 'httpLoad', options: loadOptions(target, this.project, this) });
    }
  }

  private addPrograms(container: Container): boolean {
    const { name, service, workload } = container;
    const image = this.imageOf(container);
    const go = goProgramsOf(container, image, this);
    if (go === undefined && !runsNode(image, new StepReader(image, this.files).all())) return false;
    const { programs, migrations } = go ?? nodeProgramsOf(container, image, this);
    if (migrations.length > 0) addSetup(container, { migrations }, this.servicesFor(container), this);
    if (programs.length === 0 && migrations.length === 0) this.leftOut.add(name);
    if (programs.length === 0) return true;
    // Files for development rarely have a policy, but every production platform restarts a server that exits.
    const restart =
      portsOf(container).length > 0 && at(service, 'deploy.restart_policy') === undefined ? 'always' : undefined;
    const supervisor = supervisorOf({ ...container, service: { restart, ...service } }, this);
    const isJob = workload.isJob || (JOB_NAME.test(dashed(name)) && portsOf(container).length === 0);
    const entries = programs.map((program, i): Entry => {
      const isLast = i === programs.length - 1;
      const own = isLast ? name : this.freeName(`${name}-step${i + 1}`);
      const options = this.programOptions(container, program);
      if (isJob || !(isLast || program.isBackground)) this.jobs.push(own);
      else Object.assign(options, { instances: this.instancesOf(container), node: supervisor && { supervisor } });
      return { name: own, options };
    });
    this.entries.push(...entries);
    this.programs.set(container, entries);
    this.aliases.push(...container.aliases.map((alias) => [alias, name] as const));
    const ignored = NOT_SIMULATED.filter((key) => (at(service, key) ?? 'host') !== 'host');
    if (ignored.length > 0) this.note(name, `these attributes are not applied: ${formatList(ignored)}.`);
    const folder = programs.at(-1)?.folder ?? '.';
    if (go === undefined && !isInstalled(folder)) {
      this.uninstalled.add(folder);
      this.note(name, `install the packages in ${folderText(this.folder, folder)} first.`);
    }
    return true;
  }

  private instancesOf({ name, workload }: Container): number | undefined {
    const count = Math.min(workload.runtime.instances, MAX_INSTANCES);
    const other = this.project.containers.find((one) => one.name.replace(/-\d+$/, '') === name && one.name !== name);
    const allowed = other === undefined ? count : 1;
    if (allowed < workload.runtime.instances) this.note(name, `only ${allowed} of its replicas can be simulated.`);
    return allowed > 1 ? allowed : undefined;
  }

  private programOptions(container: Container, program: NodeProgram): Entry['options'] {
    const [{ name: machine, service }, { command, folder }, { containers, envFiles }] = [
      container,
      program,
      this.project,
    ];
    const configured = configurationOf(container, program, envFiles, this);
    const { PATH: _path, ...own } = withServiceAddresses(
      configured.env,
      containers,
      String.raw`host\.docker\.internal`,
    );
    let all: Env = own;
    for (const [hosts, port] of this.ports) all = withPort(all, hosts, port);
    // The SDK sends no request without these, and the shell or ~/.aws, which would supply them, is never read.
    if (this.entries.some(({ factory = '' }) => /^(?:s3|sqs|aws)$/.test(factory))) {
      const declared = JSON.stringify([at(service, 'environment'), at(service, 'volumes'), Object.keys(all)]);
      for (const [name, value] of Object.entries(AWS_VARIABLES))
        if (!all[name] && (declared.includes(name) || declared.includes('/.aws'))) all = { ...all, [name]: value };
    }
    const secrets = listAt(service, 'secrets').map((one) => {
      const target = isFields(one) ? textAt(one, 'target') || textAt(one, 'source') : textOf(one);
      return [target.startsWith('/') ? target : `/run/secrets/${target}`, SECRET_FILE_TEXT];
    });
    const { alias, files } = this.project.settings.data.services?.[machine] || {};
    const given = {
      ...(isGo(program)
        ? program.placed(configured.files)
        : { ...configured.files, ...outputStandIns(folder, this.files) }),
      ...Object.fromEntries(secrets),
      ...files,
    };
    const moved = (to: string): string =>
      to.startsWith('.') ? `./${pathFrom(this.folder, joinPath(this.project.folder, to))}` : to;
    return {
      ...(isGo(program) ? program.options : { command, cwd: pathFrom(this.folder, folder) }),
      env: Object.keys(all).length > 0 ? all : undefined,
      files: Object.keys(given).length > 0 ? given : undefined,
      hostPorts: at(service, 'network_mode') === 'host' ? hostPortsOf(containers, this.entries, this.ports) : undefined,
      alias: alias && Object.fromEntries(Object.entries(alias).map(([name, to]) => [name, moved(to)])),
    };
  }

  /**
   * Runs the package next to the Compose file. Many projects pull its published image, or start only their databases
   * with Compose. Returns the containers that remain.
   */
  private addOwnPackage(others: readonly Container[]): Container[] {
    const folder = ownModuleOf(this.project.folder, this.files) ?? ownPackageOf(this.project.folder, this.files);
    if (this.entries.length === 0 || folder === undefined) return [...others];
    const manifest = this.files.read(`${folder}/package.json`) ?? '';
    const title = /"name"\s*:\s*"(?:@[^/"]*\/)?([^"]*)"/.exec(manifest)?.[1];
    const pulled = others.filter(({ workload }) => baseName(workload.image).split(/[:@]/)[0] === title);
    for (const one of pulled) {
      this.note(one.name, 'its image has the name of this package, so it runs from the sources.');
      this.addPrograms({ ...one, service: { ...one.service, ...fromSources(folder) } });
    }
    if (pulled.length > 0) return others.filter((one) => !pulled.includes(one));
    const name = this.freeName('app');
    this.addPrograms(this.fromHost({ name, service: {}, workload: workloadOf(name), env: {}, aliases: [] }));
    return [...others];
  }

  private fromHost(container: Container): Container {
    return onHost(container, this.project, this, this.programs.size === 0);
  }

  /** Runs the migration and seed scripts of each package whose containers do not. */
  private addUsualSetup(): void {
    const isEmpty = ({ factory, options }: Entry): boolean => factory === 'postgres' && !createsTables(options, this);
    if (!this.entries.some(isEmpty)) return;
    const steps = this.entries.filter(({ name }) => this.jobs.includes(name));
    if (steps.some(({ name, options }) => /migrat|schema|db/i.test(`${name} ${commandText(options)}`))) return;
    const folders = groupBy([...this.programs], ([, entries]) => [textOf(entries.at(-1)?.options['cwd'])]);
    for (const [cwd, users] of folders) {
      const [[owner], folder] = [users[0] as [Container, unknown], joinPath(this.folder, cwd)];
      const { programs, migrations } =
        usualGoSetupOf(owner, this.imageOf(owner), this) ??
        usualSetupOf(owner, { folder, env: this.imageOf(owner).env }, this);
      addSetup(owner, { migrations }, this.servicesFor(owner), this);
      this.setup.push(...programs.map((one) => ({ name: owner.name, options: this.programOptions(owner, one) })));
    }
  }

  private addSetupSteps(): void {
    const { settings, folder } = this.project;
    const all = [...this.programs.keys()];
    const main = all.find((one) => portsOf(one).length > 0) ?? all[0];
    if (main === undefined) return;
    if (settings.data.setup === undefined) return this.addUsualSetup();
    for (const [i, step] of (settings.data.setup ?? []).entries()) {
      const { command, service = main.name, until } = typeof step === 'string' ? { command: step } : step;
      const owner =
        all.find(({ name }) => name === service) ??
        settings.rejectName(
          ['setup', i, 'service'],
          service,
          'a program',
          all.map(({ name }) => name),
        );
      const container = { ...owner, service: { ...owner.service, entrypoint: ['sh', '-c'], command: [command] } };
      const [path, known] = [joinPath(folder, command), this.notes.length];
      const isSql = existsSync(path) && [path, ...this.files.list(path)].some((one) => one.endsWith('.sql'));
      const { programs, migrations } = isSql
        ? { programs: [], migrations: [path] }
        : (goProgramsOf(container, this.imageOf(container), this) ??
          nodeProgramsOf(container, this.imageOf(container), this));
      const addSql = this.setup.length === 0 ? addSetup : addSqlStep;
      if (!addSql(container, { migrations }, this.servicesFor(owner), this) && programs.length === 0) {
        const expected = ['a command that runs a program, or SQL files for PostgreSQL', ...this.notes.slice(known)];
        settings.reject(['setup', i], command, expected.join('\n  '));
      }
      for (const one of programs)
        this.setup.push({
          name: service,
          options: { ...this.programOptions(container, one), until: one === programs.at(-1) ? until : undefined },
        });
    }
  }

  /** Returns the names of the services that a container depends on or has an address of. */
  usedBy({ workload }: Container): readonly string[] {
    const addressed = addressesOf(workload).flatMap(({ host }) => this.project.system.resolve(host, workload));
    return unique([...addressed.map(({ name }) => name), ...workload.waitsFor]);
  }

  /** Returns the simulated services, starting with those that a container uses. */
  private servicesFor(container: Container): readonly Entry[] {
    const services = this.entries.filter(({ factory }) => factory !== undefined);
    return unique([
      ...this.usedBy(container).flatMap((name) => services.filter((one) => one.name === name)),
      ...services,
    ]);
  }

  private leaveOut(container: Container): void {
    const image = this.imageOf(container);
    const commands = commandsOf(container, image, this.files);
    if (addSetup(container, { image, commands }, this.servicesFor(container), this)) return;
    const role = productOfImage(image.base);
    const isBuilt = at(container.service, 'build') !== undefined;
    this.leftOut.add(container.name);
    const database = unsupportedImage(image.base);
    if (database !== undefined) this.note(container.name, `left out, because ${database} is unsupported.`);
    else if (role !== undefined && isAuxiliary(role)) this.note(container.name, `left out (${role}).`);
    else if (image.base === '')
      this.note(container.name, `left out, because it has no ${isBuilt ? 'readable Dockerfile' : 'image'}.`);
    else if (isBuilt)
      this.note(
        container.name,
        `left out, because it runs neither Node nor a Go package of the project (its base image is ${image.base}).`,
      );
    else this.note(container.name, `left out, because Orrery has no service for the image ${image.base}.`);
  }

  private targetOf(container: Container, addresses: readonly string[]): Target {
    return { container, addresses, entry: this.programs.get(container)?.at(-1) as Entry };
  }

  publish(container: Container, addresses: readonly string[]): void {
    this.published.push(this.targetOf(container, addresses));
  }

  /** Orders the start of a container's programs, and reports the services that they will miss. */
  private connect(container: Container, entries: readonly Entry[]): void {
    const dependencies = keyed(at(container.service, 'depends_on'));
    const awaited = [...this.programs.keys()].filter((one) => {
      const isHealthy = at(dependencies[one.name], 'condition') === 'service_healthy';
      const listens = isHealthy && httpPortOf(one, this.imageOf(one), false) !== undefined;
      return Object.hasOwn(dependencies, one.name) && (listens || this.jobs.includes(one.name));
    });
    for (const [i, { options }] of entries.entries()) {
      const step = entries.slice(0, i).findLast(({ name }) => this.jobs.includes(name));
      const before = (step === undefined ? awaited : [step]).map(({ name }) => name);
      if (before.length > 0) options['startAfter'] = before;
    }
    const stubs = Object.keys(this.project.settings.data.stubs ?? {}).map((address) => address.split(':')[0]);
    const missing = this.usedBy(container).filter((name) => this.leftOut.has(name) && !stubs.includes(name));
    if (missing.length > 0)
      this.note(container.name, `it uses ${formatList(missing)}, which it cannot reach in the scenario.`);
  }

  /** Whether a job needs no machine of the scenario but services. */
  usesOnlyServices(job: Entry): boolean {
    const [container] = [...this.programs].find(([, entries]) => entries.includes(job)) as [Container, unknown];
    const isOther = (name: string): boolean =>
      name !== container.name && this.entries.some((one) => one.name === name && one.factory === undefined);
    return !this.usedBy(container).some(isOther);
  }

  names(setup: readonly Entry[]): ScenarioPlan['names'] {
    // Brokers advertise their own names, so an alias must not redirect one.
    const brokers = this.entries.flatMap(({ name, options }) =>
      Array.from({ length: Number(options['brokers'] ?? 0) }, (_, i) => `${name}-${i + 1}`),
    );
    const taken = new Set([...this.entries.map(({ name }) => name), ...brokers].map((name) => name.toLowerCase()));
    const isFree = (alias: string): boolean => !taken.has(alias.toLowerCase());
    const aliases = this.aliases.filter(([, machine]) => !setup.some(({ name }) => name === machine));
    const groups = groupBy(aliases, ([alias]) => (HOST_NAME.test(alias) && isFree(alias) ? [alias] : []));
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
function isInstalled(folder: string): boolean {
  const parts = folder.split('/');
  return Object.keys(at(manifestIn(folder), 'dependencies') ?? {}).every((name) =>
    parts.some((_, i) => existsSync([...parts.slice(0, i + 1), 'node_modules', name].join('/'))),
  );
}
