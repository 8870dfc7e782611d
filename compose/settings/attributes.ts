/**
 * What a Compose scenario does with each attribute of Compose's schema: it takes effect, is irrelevant, or gets a note.
 * In a path, `*` stands for a name, and the entries of a list have the path of the list.
 */
import { at, fieldsOf, formatList, listOf, textOf, type Fields } from '../../project/base/data.ts';
import { isRemote } from '../../project/compose/canonical.ts';
import { isRecord } from '../../sim/base/objects.ts';
import { nearest } from '../../sim/internal.ts';

export type Treatment =
  /** Its nested attributes have their own entries. With `except`, some values get a note. */
  | { readonly kind: 'effect'; readonly except?: (value: unknown) => boolean }
  | { readonly kind: 'irrelevant'; readonly reason: string }
  /** A simulated server replaces its whole container, so most notes concern only programs. */
  | { readonly kind: 'note'; readonly isForServers: boolean };

type Entries = readonly (readonly [path: string, treatment: Treatment])[];

/** `paths` are separated by white space, and `a.{b,c}` is short for `a.b a.c`. */
const all = (paths: string, treatment: Treatment): Entries =>
  paths
    .trim()
    .split(/\s+/)
    .flatMap((path) => {
      const [prefix = '', keys = ''] = path.replace('}', '').split('{');
      return keys.split(',').map((key) => [prefix + key, treatment] as const);
    });

const effect = (paths: string, except?: (value: unknown) => boolean): Entries =>
  all(paths, { kind: 'effect', ...(except && { except }) });
const irrelevant = (reason: string, paths: string): Entries => all(paths, { kind: 'irrelevant', reason });
const note = (paths: string, isForServers = false): Entries => all(paths, { kind: 'note', isForServers });
const noneOf =
  (...values: readonly string[]) =>
  (value: unknown): boolean =>
    !values.includes(textOf(value));

const SERVICE: Entries = [
  ...effect(`
    image build build.{dockerfile,dockerfile_inline,args,target} command entrypoint working_dir
    environment env_file env_file.{path,format,required} extends extends.{service,file} profiles
    container_name hostname links networks networks.* networks.*.aliases expose ports ports.{target,published,protocol}
    scale deploy deploy.{mode,replicas}
    restart deploy.restart_policy deploy.restart_policy.{condition,max_attempts} init stop_signal stop_grace_period
    depends_on depends_on.* depends_on.*.condition
    healthcheck healthcheck.{test,disable,interval,timeout,retries,start_period}
    volumes volumes.{source,target,read_only,volume,bind} volumes.volume.subpath volumes_from tmpfs
    configs configs.{source,target} secrets secrets.{source,target}`),
  ...effect('build.context', (path) => isRemote(textOf(path))),
  ...effect('network_mode', noneOf('host', '')),
  ...effect('depends_on.*.required', (isRequired) => isRequired === false),
  ...effect('volumes.type', noneOf('bind', 'volume', 'tmpfs')),
  // Proxies take their routes from labels.
  ...effect('labels deploy.labels'),

  ...note('networks.*.{ipv4_address,ipv6_address,link_local_ips} domainname provider', true),
  ...note(`
    extra_hosts external_links dns dns_opt dns_search sysctls ulimits pid pids_limit
    user group_add read_only storage_opt devices gpus models use_api_socket label_file pre_start post_start pre_stop
    cpus cpu_count cpu_percent cpu_period cpu_quota cpuset mem_limit memswap_limit blkio_config
    deploy.resources.limits deploy.resources.reservations.{devices,generic_resources} deploy.restart_policy.{delay,window}
    volumes.{tmpfs,image} volumes.volume.nocopy build.additional_contexts`),
  ...effect('deploy.resources deploy.resources.reservations'),

  ...irrelevant(
    'It selects how an image is built, pulled or named, and the program runs from its sources.',
    `
    platform pull_policy pull_refresh_after
    build.{cache_from,cache_to,no_cache,no_cache_filter,pull,platforms,tags,labels,provenance,sbom}
    build.{network,extra_hosts,ssh,secrets,entitlements,privileged,isolation,shm_size,ulimits}`,
  ),
  ...irrelevant(
    'It concerns privileges, namespaces or shared memory, which simulated programs cannot use.',
    `
    privileged cap_add cap_drop security_opt credential_spec device_cgroup_rules
    cgroup cgroup_parent ipc uts userns_mode isolation runtime shm_size`,
  ),
  ...irrelevant(
    'It only matters when containers compete for a host, and each service has its own.',
    `
    cpu_shares cpu_rt_period cpu_rt_runtime mem_reservation mem_swappiness oom_kill_disable oom_score_adj
    deploy.resources.reservations.{cpus,memory}`,
  ),
  ...irrelevant('A health check that a service waits for runs at least once a second.', 'healthcheck.start_interval'),
  ...irrelevant('Only Swarm uses it.', 'deploy.{endpoint_mode,placement,update_config,rollback_config} ports.mode'),
  ...irrelevant(
    'It concerns the terminal or the log of Docker, and Orrery records all output.',
    'attach logging stdin_open tty',
  ),
  ...irrelevant('Only other Compose commands than `up` use it.', 'develop depends_on.*.restart'),
  ...irrelevant('It is a description.', 'annotations ports.{name,app_protocol} volumes.volume.labels'),
  ...irrelevant(
    'It is below TCP, and simulated users reach a service directly.',
    `
    mac_address ports.host_ip networks.*.{mac_address,interface_name,driver_opts,priority,gw_priority}`,
  ),
  ...irrelevant(
    'It concerns how the host shares or protects a file, not its content.',
    `
    volumes.consistency volumes.bind.{propagation,create_host_path,recursive,selinux}
    configs.{uid,gid,mode} secrets.{uid,gid,mode}`,
  ),
];

export const ATTRIBUTES: ReadonlyMap<string, Treatment> = new Map([
  ...SERVICE.map(([path, treatment]) => [`services.*.${path}`, treatment] as const),
  ...effect(`
    name include include.{path,env_file,project_directory} services services.* networks networks.*
    volumes volumes.* volumes.*.name configs configs.* configs.*.{file,content,environment}
    secrets secrets.* secrets.*.{file,environment}`),
  ...note(`
    models networks.*.internal volumes.*.{external,driver_opts}
    configs.*.{external,template_driver} secrets.*.{external,driver,driver_opts,template_driver}`),
  ...effect('volumes.*.driver', noneOf('local', '')),
  ...irrelevant('Compose ignores it.', 'version'),
  ...irrelevant(
    'It is a description.',
    'networks.*.{name,labels} volumes.*.labels configs.*.{name,labels} secrets.*.{name,labels}',
  ),
  ...irrelevant(
    'It is below TCP, and services reach each other by name.',
    'networks.*.{driver,driver_opts,ipam,external,attachable,enable_ipv4,enable_ipv6}',
  ),
]);

/** The keys that the reader adds. */
const INTERNAL = new Set(
  ['volumes.name', 'volumes.host', 'env_file.spelling'].map((path) => `services.*.${path}`).concat('secrets.*.content'),
);

const CHILDREN = new Map<string, string[]>();
for (const path of ATTRIBUTES.keys()) {
  const keys = path.split('.');
  const parent = keys.slice(0, -1).join('.');
  CHILDREN.set(parent, [...(CHILDREN.get(parent) ?? []), keys.at(-1) ?? '']);
}

/** The services of a scenario, by what they have become. The others are left out, and have a note that says so. */
export interface Simulated {
  readonly programs: readonly string[];
  readonly servers: readonly string[];
}

/** Returns the notes on the attributes of a merged project that are unknown or have no effect. */
export function attributeNotes(model: Fields, { programs, servers }: Simulated): readonly string[] {
  const notes: string[] = [];
  const report = (value: unknown, pattern: string, owner: string, role?: 'program' | 'server'): void => {
    const ignored = new Set<string>();
    const visit = (inner: unknown, parent: string, prefix: string): void => {
      const known = CHILDREN.get(parent);
      if (known === undefined) return;
      for (const [key, item] of listOf(inner).flatMap((one) => Object.entries(fieldsOf(one)))) {
        const path = [parent, known.includes('*') ? '*' : key].filter(Boolean).join('.');
        const treatment = key.includes('.') && !known.includes('*') ? undefined : ATTRIBUTES.get(path);
        if (treatment === undefined) {
          if (!key.startsWith('x-') && !INTERNAL.has(path)) notes.push(`${owner}: ${unknownText(prefix, key, known)}`);
        } else if (hasNote(treatment, item, role)) ignored.add(prefix + key);
        else visit(item, path, `${prefix}${key}.`);
      }
    };
    visit(value, pattern, '');
    if (ignored.size > 0) notes.push(`${owner}: these attributes are not applied: ${formatList([...ignored], 40)}.`);
  };
  const { services, ...topLevel } = model;
  report(topLevel, '', 'The top level', 'program');
  for (const [name, service] of Object.entries(fieldsOf(services)))
    report(
      service,
      'services.*',
      name,
      programs.includes(name) ? 'program' : servers.includes(name) ? 'server' : undefined,
    );
  return [...notes, ...separationNotes(fieldsOf(services), programs, [...programs, ...servers])];
}

const isSet = (value: unknown): boolean =>
  isRecord(value) ? Object.keys(value).length > 0 : listOf(value).some((one) => one !== false && one !== '');

function hasNote(treatment: Treatment, value: unknown, role: 'program' | 'server' | undefined): boolean {
  if (treatment.kind === 'note')
    return isSet(value) && (role === 'program' || (role === 'server' && treatment.isForServers));
  return treatment.kind === 'effect' && role === 'program' && treatment.except?.(value) === true;
}

function unknownText(prefix: string, key: string, known: readonly string[]): string {
  const meant = nearest(key, known);
  const advice = meant === undefined ? 'Check its indentation.' : `Did you mean ${prefix}${meant}?`;
  return `${prefix}${key} is not an attribute of Compose, so it is ignored. ${advice}`;
}

/** A scenario has one network. */
function separationNotes(
  services: Fields,
  programs: readonly string[],
  simulated: readonly string[],
): readonly string[] {
  const networksOf = (name: string): readonly string[] => {
    const networks = Object.keys(fieldsOf(at(services[name], 'networks')));
    return networks.length === 0 ? ['default'] : networks;
  };
  const isOnNetworks = (name: string): boolean =>
    Object.hasOwn(services, name) &&
    (at(services[name], 'image') ?? at(services[name], 'build')) !== undefined &&
    at(services[name], 'network_mode') === undefined;
  return programs.filter(isOnNetworks).flatMap((name) => {
    const own = networksOf(name);
    const apart = simulated.filter(
      (other) => isOnNetworks(other) && !networksOf(other).some((one) => own.includes(one)),
    );
    return apart.length === 0
      ? []
      : `${name}: networks are not separated, so it can reach ${formatList(apart)}, unlike under Docker.`;
  });
}
