/** What a run does with each key of the Compose specification. An unknown key of a service needs consent, and any other is named in a warning. */
import { type ComposeFile, type Refuse, requireConsent } from './compose-file.ts';

export interface KeyRule {
  /** A `rewritten` key keeps its meaning, and a `replaced` one does not. A `granted` key needs consent. */
  readonly kind: 'harmless' | 'rewritten' | 'replaced' | 'granted' | 'refused';
  /** A key includes all below it, unless some of those are listed too. `*` is a name that the file chooses. */
  readonly keys: readonly string[];
  /** The rule applies only to these values, or elements of a list. The first rule that applies counts. */
  readonly when?: RegExp;
  /** What the run does with the key. For a refusal it is the remedy. */
  readonly text: string;
}

const below = (parent: string, keys: string): string[] =>
  keys.split(/\s+/).map((key) => `${parent}.${key}`);
const ofService = (keys: string): string[] => below('services.*', keys);
const hooks = (keys: string): string[] =>
  ofService('pre_start post_start pre_stop').flatMap((hook) => below(hook, keys));
const NAMESPACES = ofService('network_mode ipc pid');

export const KEY_RULES: readonly KeyRule[] = [
  {
    kind: 'harmless',
    keys: ofService('network_mode ipc pid uts cgroup security_opt'),
    when: /^(none|private|shareable|no-new-privileges.*)$/,
    text: 'Umpire leaves it unchanged.',
  },
  {
    kind: 'harmless',
    keys: ofService('cap_add'),
    when: /^(CAP_)?(CHOWN|DAC_OVERRIDE|FOWNER|IPC_LOCK|KILL|NET_BIND_SERVICE|SETGID|SETUID|SYS_NICE|SYS_RESOURCE)$/,
    text: 'Umpire leaves it unchanged.',
  },
  {
    kind: 'rewritten',
    keys: NAMESPACES,
    when: /^service:/,
    text: "It refers to that service's container in the test run. So does `container:NAME`, if a service in the file has that name.",
  },
  {
    kind: 'granted',
    keys: NAMESPACES,
    when: /^(host|bridge|default)$/,
    text: 'The service shares this namespace or network with the host or its containers.',
  },
  {
    kind: 'granted',
    keys: ofService('volumes_from'),
    when: /^container:.*:ro$/,
    text: 'The service reads the data of a container that is not part of the test.',
  },
  {
    kind: 'rewritten',
    keys: ofService('volumes_from'),
    when: /^(?!container:)/,
    text: "It refers to the volumes of that service's container in the test run.",
  },
  {
    kind: 'refused',
    keys: [...NAMESPACES, ...ofService('volumes_from external_links')],
    text: 'Refer to a service in the Compose file instead.',
  },
  {
    kind: 'refused',
    keys: ['networks', 'volumes', 'secrets', 'configs'].map((part) => `${part}.*.external`),
    text: 'Remove `external`. Each run creates its own networks, volumes and secrets.',
  },
  {
    kind: 'refused',
    keys: ofService('provider'),
    text: 'Use a service with an image. A provider runs on the host, and its changes would remain after the test.',
  },
  {
    kind: 'refused',
    keys: ofService('networks.*.ipv6_address'),
    text: 'Use IPv4, because network faults affect only IPv4 traffic.',
  },
  {
    kind: 'granted',
    keys: ofService('extra_hosts'),
    when: /host-gateway/,
    text: 'The service can connect to programs on the host.',
  },
  {
    kind: 'granted',
    keys: [
      ...ofService(`cap_add cgroup cgroup_parent credential_spec device_cgroup_rules devices gpus models privileged runtime
        security_opt use_api_socket userns_mode uts deploy.resources.reservations.devices`),
      ...below('services.*.build', 'entitlements network privileged ssh'),
      ...hooks('privileged'),
    ],
    text: 'The service gets these privileges on the host.',
  },
  {
    kind: 'harmless',
    keys: ['networks.*.driver', 'volumes.*.driver'],
    when: /^(bridge|local)$/,
    text: 'Umpire leaves it unchanged.',
  },
  {
    kind: 'replaced',
    keys: below('networks.*', 'driver driver_opts enable_ipv6'),
    text: 'The run uses a plain IPv4 bridge network instead, so that network faults work.',
  },
  {
    kind: 'rewritten',
    keys: ['volumes.*.driver_opts'],
    when: /"type":"tmpfs"|"o":"([^"]*,)?r?bind[,"]/,
    text: 'A tmpfs volume remains a tmpfs. A host folder is copied, as for a bind mount.',
  },
  {
    kind: 'replaced',
    keys: below('volumes.*', 'driver driver_opts'),
    text: 'The run uses a new, empty volume with the local driver instead.',
  },
  {
    kind: 'rewritten',
    keys: ofService('volumes'),
    text: 'Named volumes start empty in each run. If a service could change a host path, it gets a copy of that path.',
  },
  {
    kind: 'rewritten',
    keys: ['name', ...ofService('container_name links'), 'networks.*.name', 'volumes.*.name'],
    text: 'Each run uses its own names. The original names of containers and links still work as host names.',
  },
  {
    kind: 'rewritten',
    keys: ofService('image pull_policy build.tags build.cache_to build.additional_contexts'),
    text: 'An image that Compose builds gets a name specific to the run, also where other Dockerfiles refer to it. It is neither pulled nor exported.',
  },
  {
    kind: 'rewritten',
    keys: ofService('ports'),
    text: 'Only the ports of nodes, PostgreSQL and Redis are published, on free ports of the loopback address.',
  },
  {
    kind: 'rewritten',
    keys: ofService('restart deploy.restart_policy'),
    text: 'Umpire applies the restart policy of a node itself, so that Docker does not restart a node during a kill fault.',
  },
  { kind: 'rewritten', keys: ofService('logging'), text: 'The log is stored with the run.' },
  {
    kind: 'rewritten',
    keys: ofService('profiles'),
    text: 'The service starts only if COMPOSE_PROFILES lists one of its profiles.',
  },
  {
    kind: 'rewritten',
    keys: ['networks.*.ipam'],
    text: 'The subnet is kept if it is free. Otherwise Docker chooses another subnet, unless the file has fixed addresses in it.',
  },
  {
    kind: 'harmless',
    keys: [
      ...['version', 'include', 'models'],
      ...ofService(`annotations attach blkio_config cap_drop command configs cpu_count cpu_percent cpu_period cpu_quota
        cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset depends_on develop dns dns_opt dns_search domainname entrypoint
        env_file environment expose extends extra_hosts group_add healthcheck hostname init isolation label_file labels
        mac_address mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit platform
        pull_refresh_after read_only scale secrets shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs
        tty ulimits user working_dir`),
      ...below(
        'services.*.build',
        `args cache_from context dockerfile dockerfile_inline extra_hosts isolation labels no_cache no_cache_filter platforms
        provenance pull sbom secrets shm_size target ulimits`,
      ),
      ...below(
        'services.*.deploy',
        `endpoint_mode labels mode placement replicas rollback_config update_config resources.limits
        resources.reservations.cpus resources.reservations.generic_resources resources.reservations.memory`,
      ),
      ...below(
        'services.*.networks.*',
        'aliases driver_opts gw_priority interface_name ipv4_address link_local_ips mac_address priority',
      ),
      ...hooks('command environment user working_dir'),
      ...below('services.*.pre_start', 'image per_replica'),
      ...below('networks.*', 'attachable enable_ipv4 internal labels'),
      'volumes.*.labels',
      ...below('secrets.*', 'driver driver_opts environment file labels name template_driver'),
      ...below('configs.*', 'content environment file labels name template_driver'),
    ],
    text: 'Umpire leaves it unchanged.',
  },
];

const KEYS = KEY_RULES.flatMap(({ keys }) => keys);
const hasKeysBelow = (key: string): boolean => KEYS.some((one) => one.startsWith(`${key}.`));
const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

export const ruleOf = (key: string, value: unknown): KeyRule | undefined =>
  KEY_RULES.find(({ keys, when }) => keys.includes(key) && when?.test(textOf(value)) !== false);

/** Returns the warnings about a file, and throws for its first key that is refused or lacks consent. */
export function reviewKeys(file: ComposeFile, refuse: Refuse): string[] {
  const review = (key: string, path: readonly string[], value: unknown): string[] => {
    if (Array.isArray(value)) return value.flatMap((element) => review(key, path, element));
    if (value === null || value === undefined || value === false || value === '') return [];
    if (hasKeysBelow(key) && typeof value === 'object') {
      const areNames = hasKeysBelow(`${key}.*`);
      return Object.entries(value).flatMap(([name, member]) =>
        name.startsWith('x-') && !areNames
          ? []
          : review(`${key}.${areNames ? '*' : name}`, [...path, name], member),
      );
    }
    const [part, service = ''] = path;
    const shown = path.join('.');
    const granted = (text: string): string[] => [
      part === 'services' ? requireConsent(file, service, text, refuse) : text,
    ];
    const rule = ruleOf(key, value);
    if (rule === undefined)
      return granted(`Umpire does not know the key ${shown}, and does not check what it reaches.`);
    const what = value === true ? `${shown} is set.` : `${shown} has ${textOf(value)}.`;
    if (rule.kind === 'refused') throw refuse(what, rule.text);
    if (rule.kind === 'granted') return granted(`${what} ${rule.text}`);
    return rule.kind === 'replaced' ? [`${what} ${rule.text}`] : [];
  };
  return Object.entries(file).flatMap(([key, value]) =>
    key.startsWith('x-') ? [] : review(key, [key], value),
  );
}
