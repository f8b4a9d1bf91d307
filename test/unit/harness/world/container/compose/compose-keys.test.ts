/** Each key of the table has a case here, and the last test fails for one that has none. */
import { expect, test } from 'vitest';
import {
  KEY_RULES,
  ruleOf,
} from '../../../../../../src/harness/world/container/compose/compose-keys.ts';
import { CONSENT, fileWith, LACKS_CONSENT, runFileOf, systemOf } from './support.ts';

const HOOKS = ['pre_start', 'post_start', 'pre_stop'];
const ofService = (key) => `services.*.${key}`;
const each = (parent, keys, value) => keys.split(/\s+/).map((key) => [`${parent}${key}`, value]);
const inService = (keys, value) => each('services.*.', keys, value);

const HARMLESS = [
  [ofService('cap_add'), ['IPC_LOCK']],
  ...each('', 'include models', ['x']),
  ['version', '3', undefined],
  ...inService(
    `annotations attach blkio_config cap_drop command configs cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period
    cpu_rt_runtime cpu_shares cpus cpuset develop dns dns_opt dns_search domainname entrypoint env_file environment expose
    extends extra_hosts group_add healthcheck hostname init isolation label_file mac_address mem_limit mem_reservation
    mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit platform pull_refresh_after read_only scale secrets
    shm_size stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits user working_dir`,
    'x',
  ),
  ...inService('depends_on labels build.labels build.args', { a: { condition: 'x' } }),
  ...inService('network_mode ipc pid', 'none'),
  ...inService('uts cgroup', 'private'),
  [ofService('security_opt'), ['no-new-privileges:true']],
  ...each(
    ofService('build.'),
    `cache_from context dockerfile dockerfile_inline extra_hosts isolation no_cache no_cache_filter platforms provenance pull
    sbom secrets shm_size target ulimits`,
    'x',
  ),
  ...each(
    ofService('deploy.'),
    `endpoint_mode labels mode placement replicas rollback_config update_config resources.limits resources.reservations.cpus
    resources.reservations.generic_resources resources.reservations.memory`,
    'x',
  ),
  ...each(
    ofService('networks.*.'),
    'driver_opts gw_priority interface_name ipv4_address link_local_ips mac_address priority',
    'x',
  ),
  [ofService('networks.*.aliases'), ['x'], expect.arrayContaining(['x'])],
  ...HOOKS.flatMap((hook) =>
    each(ofService(`${hook}.`), 'command environment user working_dir', 'x'),
  ),
  ...inService('pre_start.image pre_start.per_replica', 'x'),
  ['networks.*.internal', true],
  // These stay at their defaults, which the containers cannot notice.
  ['networks.*.attachable', true, undefined],
  ['networks.*.enable_ipv4', true, undefined],
  ['networks.*.driver', 'bridge', undefined],
  ['volumes.*.driver', 'local', undefined],
  ...['networks', 'volumes'].map((part) => [`${part}.*.labels`, { a: 'x' }, { run: '1' }]),
  ...each('secrets.*.', 'driver driver_opts environment file labels name template_driver', 'x'),
  ...each('configs.*.', 'content environment file labels name template_driver', 'x'),
];

const BUILT = { build: { context: '/none' }, image: 'app' };
const REWRITTEN = [
  [ofService('network_mode'), 'service:node', 'service:node-umpire-agent'],
  ...inService('ipc pid', 'service:node'),
  [ofService('volumes_from'), ['node:ro']],
  ['volumes.*.driver_opts', { type: 'tmpfs', o: 'size=1m', device: 'tmpfs' }],
  [
    'volumes.*.driver_opts',
    { o: 'bind', device: '/project/data' },
    { device: '/run/copies/project/data' },
  ],
  [ofService('volumes'), ['/project/data:/data'], ['/run/copies/project/data:/data']],
  ['name', 'shop', undefined],
  [ofService('container_name'), 'mine', undefined],
  [ofService('links'), ['node:alias'], undefined],
  ...['networks', 'volumes'].map((part) => [`${part}.*.name`, 'mine', 'run_other']),
  [ofService('image'), 'mine', 'run-image-1', BUILT],
  [ofService('pull_policy'), 'always', undefined, BUILT],
  [ofService('build.tags'), ['mine'], undefined],
  [ofService('build.cache_to'), ['type=local,dest=/project/cache'], undefined],
  [
    ofService('build.additional_contexts'),
    { a: 'docker-image://node' },
    { a: 'docker-image://run-image-0' },
  ],
  [ofService('ports'), ['80:80'], undefined],
  [ofService('restart'), 'always'],
  [ofService('deploy.restart_policy'), { condition: 'any' }],
  [ofService('logging'), { driver: 'syslog' }, { driver: 'json-file' }],
  [ofService('profiles'), ['on'], undefined],
  ['networks.*.ipam', { config: [{ subnet: '10.9.0.0/24' }] }],
];

const REPLACED = [
  ['networks.*.driver', 'macvlan', undefined],
  ['networks.*.enable_ipv6', true, undefined],
  ['volumes.*.driver', 'rexray', undefined],
  ...['networks', 'volumes'].map((part) => [`${part}.*.driver_opts`, { type: 'nfs' }, undefined]),
];

const GRANTED = [
  ...inService('network_mode ipc pid uts cgroup userns_mode build.network', 'host'),
  [ofService('volumes_from'), ['container:mine:ro']],
  [ofService('extra_hosts'), ['host.docker.internal=host-gateway']],
  ...inService(
    `cap_add cgroup_parent credential_spec device_cgroup_rules devices gpus models runtime security_opt
    deploy.resources.reservations.devices build.entitlements build.ssh`,
    ['x'],
  ),
  ...inService('privileged use_api_socket build.privileged', true),
  ...HOOKS.map((hook) => [ofService(`${hook}.privileged`), true]),
];

const REFUSED = [
  ...inService('network_mode ipc pid', 'container:mine'),
  ...inService('volumes_from external_links', ['container:mine']),
  [ofService('network_mode'), 'my-network'],
  [ofService('provider'), { type: 'cloud' }],
  [ofService('networks.*.ipv6_address'), 'fd00::2'],
  ...each('', 'networks.*.external volumes.*.external secrets.*.external configs.*.external', true),
];

const pathOf = (key) => key.replaceAll('*', 'other');

/** A case is a key, its value, the value in the run if that differs, and further members of the service. */
function expectInRun(kind, [key, value, ...rest]) {
  const [wanted, more] = rest.length === 0 ? [value] : rest;
  const system = systemOf(fileWith(pathOf(key), value, kind === 'granted' ? CONSENT : more));
  const isNamed = kind === 'replaced' || kind === 'granted';
  expect(system.warnings).toEqual(isNamed ? [expect.stringContaining(`${pathOf(key)} `)] : []);
  const found = pathOf(key)
    .split('.')
    .reduce((part, name) => part?.[name], runFileOf(system));
  expect({ found }).toMatchObject({ found: wanted });
}

const ALLOWED = { harmless: HARMLESS, rewritten: REWRITTEN, replaced: REPLACED, granted: GRANTED };

for (const [kind, cases] of Object.entries(ALLOWED))
  test(`each ${kind} key has its value in a run`, () => {
    for (const one of cases) expectInRun(kind, one);
  });

test.each([...GRANTED, [ofService('teleport'), 'x']])('%s with %j needs consent', (key, value) => {
  expect(() => systemOf(fileWith(pathOf(key), value))).toThrow(LACKS_CONSENT);
});

test.each(REFUSED)('%s with %j is refused, with a remedy', (key, value) => {
  expect(() => systemOf(fileWith(pathOf(key), value))).toThrow(
    expect.objectContaining({ code: 'compose-unfit', why: expect.stringContaining(pathOf(key)) }),
  );
});

test.each(['services.other.teleport', 'services.other.build.teleport', 'teleport'])(
  'the unknown key %s stays, and is named',
  (path) => {
    const system = systemOf(fileWith(path, 'x', CONSENT));
    expect(system.warnings).toEqual([expect.stringContaining(`does not know the key ${path},`)]);
    expect(JSON.stringify(runFileOf(system))).toContain('"teleport":"x"');
  },
);

test.each([
  ['services.other.privileged', false],
  ['services.other.x-mine', 1],
  ['x-mine', { privileged: true }],
])('%s with %j needs no warning', (path, value) => {
  expect(systemOf(fileWith(path, value)).warnings).toEqual([]);
});

test('each key of each rule has a case of its kind', () => {
  const tried = Object.entries({ ...ALLOWED, refused: REFUSED }).flatMap(([kind, cases]) =>
    cases.map(([key, value]) => ({ kind, key, rule: ruleOf(key, [value].flat()[0]) })),
  );
  expect(tried.filter(({ kind, rule }) => rule?.kind !== kind)).toEqual([]);
  const untried = KEY_RULES.flatMap((rule) =>
    rule.keys.filter((key) => !tried.some((one) => one.key === key && one.rule === rule)),
  );
  expect(untried).toEqual([]);
});
