import { hash } from 'node:crypto';
import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { chooseNodes } from '../../../../../../src/cli/commands/init/compose-test.ts';
import {
  buildOf,
  buildOrder,
} from '../../../../../../src/harness/world/container/compose/built-images.ts';
import {
  composeText,
  parseConfig,
} from '../../../../../../src/harness/world/container/compose/compose-file.ts';
import { foreignMount } from '../../../../../../src/harness/world/container/compose/host-paths.ts';
import { newFolder } from '../../../../../support/stacks/run.ts';
import { CONSENT, fileWith, LACKS_CONSENT, runFileOf, systemOf } from './support.ts';

const refusal = (why) => expect.objectContaining({ why: expect.stringContaining(why) });

test.each([
  ['services.node.expose', [], 'no port'],
  ['services.node.network_mode', 'host', 'network_mode'],
  ['services.node.deploy.replicas', 0, '0 replicas'],
  ['services.node.networks', {}, 'no network in common'],
  ['services.other.volumes', ['/no-such-folder:/data:rw'], 'outside of the project'],
  ['services', {}, 'no service node'],
])('a file with %s: %j is refused', (path, value, why) => {
  expect(() => systemOf(fileWith(path, value))).toThrow(refusal(why));
});

test('each replica is a node, which the name of the service leads to and dependents wait for', () => {
  const healthy = { condition: 'service_healthy' };
  const file = fileWith('services.node.deploy.replicas', 2, { depends_on: { node: healthy } });
  const system = systemOf(file);
  expect(system.nodes.map(({ service }) => service)).toEqual(['node', 'node-replica-2']);
  const { services } = runFileOf(system);
  for (const { service } of system.nodes) {
    expect(services[service].deploy.replicas).toBe(1);
    expect(services[`${service}-umpire-agent`].networks.default.aliases).toContain('node');
    expect(services.other.depends_on[service]).toEqual(healthy);
  }
});

test('a container that the file itself names is that of the run', () => {
  const file = fileWith('services.node.container_name', 'mine', {
    pid: 'container:mine',
    volumes_from: ['container:mine:rw'],
  });
  expect(runFileOf(systemOf(file)).services.other).toMatchObject({
    pid: 'service:node',
    volumes_from: ['node:rw'],
  });
});

test('the names of links and containers resolve, and a link orders the starts', () => {
  const { services } = runFileOf(systemOf(fileWith('services.node.links', ['other:db'])));
  expect(services.other.networks.default.aliases).toEqual([
    'other',
    'shop-other-1',
    'shop_other_1',
    'db',
  ]);
  expect(services.node.depends_on).toEqual({ other: { condition: 'service_started' } });
});

/** A project with the folder `data`, and links to another disk and to a folder that is missing there. */
function places() {
  const [project, disk] = [newFolder(), newFolder()].map((folder) => realpathSync(folder));
  mkdirSync(join(project, 'data'));
  symlinkSync(disk, join(project, 'link'));
  symlinkSync(join(disk, 'later'), join(project, 'dangling'));
  return { project, disk };
}

test.each([
  ['P:/a P/link:/b', '/run/copiesP:/a /run/copiesDISK:/b'],
  ['P/link/below:/a', '/run/copiesDISK/below:/a'],
  ['P/dangling:/a', '/run/copiesDISK/later:/a'],
  ['P/data:/a:ro DISK:/b:ro', 'P/data:/a:ro DISK:/b:ro'],
  ['P/missing:/a:ro', '/run/copiesP/missing:/a:ro'],
  ['P/data:/a:ro,Z', '/run/copiesP/data:/a:ro,Z'],
  ['P:/a:ro P/data:/b', '/run/copiesP:/a:ro /run/copiesP/data:/b'],
  ['P/link:/a DISK:/b:ro', '/run/copiesDISK:/a /run/copiesDISK:/b:ro'],
])('the mounts %s become %s', (given, wanted) => {
  const { project, disk } = places();
  const mounts = (text) =>
    text.replace(/DISK|P/g, (name) => (name === 'P' ? project : disk)).split(' ');
  const system = systemOf(fileWith('services.other.volumes', mounts(given)), project);
  expect(runFileOf(system).services.other.volumes).toEqual(mounts(wanted));
  expect(system.warnings).toEqual([]);
});

test('a socket needs consent, also inside of a copied folder', async () => {
  const { project } = places();
  const socket = join(project, 'engine.sock');
  const server = createServer();
  await new Promise((listens) => server.listen(socket, listens));
  onTestFinished(() => void server.close());
  const volumes = [`${project}:/app`, `${socket}:/engine.sock`];
  expect(() => systemOf(fileWith('services.other.volumes', volumes), project)).toThrow(
    LACKS_CONSENT,
  );
  expect(() => systemOf(fileWith('services.other.volumes', [`${project}:/run:ro`]))).toThrow(
    LACKS_CONSENT,
  );
  const system = systemOf(fileWith('services.other.volumes', volumes, CONSENT), project);
  expect(runFileOf(system).services.other.volumes[1]).toBe(volumes[1]);
  expect(system.warnings).toEqual([`other gets the socket or device ${socket}.`]);
});

test('a folder whose content :ro does not protect is named', () => {
  const { warnings } = systemOf(fileWith('services.other.volumes', ['/:/host:ro'], CONSENT));
  expect(warnings).toEqual([expect.stringContaining(':ro may not protect')]);
});

test('a created container may write only to the copies and volumes of its run', () => {
  const { project: copies, disk } = places();
  const foreign = (mount) =>
    foreignMount({ Mounts: [{ RW: true, ...mount }] }, { name: 'run', copies });
  expect(foreign({ Type: 'bind', Source: join(copies, 'link') })).toBe(disk);
  expect(foreign({ Type: 'bind', Source: join(copies, 'dangling') })).toBe(join(disk, 'later'));
  expect(foreign({ Type: 'volume', Name: 'shop_data' })).toBe('shop_data');
  for (const own of [
    { Type: 'bind', Source: join(copies, 'data') },
    { Type: 'bind', Source: disk, RW: false },
    { Type: 'volume', Name: 'run_data' },
    { Type: 'volume', Name: 'a'.repeat(64) },
  ])
    expect(foreign(own)).toBeUndefined();
});

test('a mount that Docker Desktop reports by its hash is checked by its path', () => {
  const foreign = (path, sources) => {
    const Source = `/run/desktop/mnt/host/wsl/docker-desktop-bind-mounts/Ubuntu/${hash('sha256', path)}`;
    return foreignMount(
      { Mounts: [{ Type: 'bind', RW: true, Source }] },
      { name: 'run', copies: '/copies' },
      sources,
    );
  };
  expect(foreign('/copies/.umpire-assertions', [])).toBeUndefined();
  expect(foreign('/copies/data', ['/copies/data'])).toBeUndefined();
  expect(foreign('/data', ['/data'])).toBe('/data');
  expect(foreign('/data', [])).toContain('docker-desktop-bind-mounts');
});

test('agents keep the platform of their image, whatever DOCKER_DEFAULT_PLATFORM says', () => {
  const { services } = runFileOf(systemOf(fileWith('name', 'shop')));
  expect(services['node-umpire-agent'].platform).toBe('linux/arm64');
  expect(services.node.platform).toBeUndefined();
});

test('a subnet that is in use is given up, unless the file names an address in it', () => {
  const ipam = { config: [{ subnet: '10.9.1.0/24' }] };
  const file = (more) => fileWith('networks.default.ipam', ipam, more);
  const ipamOf = (taken) => runFileOf(systemOf(file(), '/project', taken)).networks.default.ipam;
  expect(ipamOf(['10.9.2.0/24', 'fd00::/64'])).toEqual(ipam);
  expect(ipamOf(['10.9.0.0/16'])).toBeUndefined();
  expect(ipamOf(['10.9.1.128/25'])).toBeUndefined();
  const named = file({ environment: { PEER: '10.9.1.7:80' } });
  expect(() => systemOf(named, '/project', ['10.9.1.0/24'])).toThrow(refusal('10.9.1.7'));
});

test.each([
  ['FROM base', 'FROM BASE'],
  ['from --platform=linux docker.io/library/base:latest', 'from --platform=linux BASE'],
  ['FROM base AS base\nFROM base', 'FROM BASE AS base\nFROM base'],
  ['FROM node\nCOPY --from=base /a /b', 'FROM node\nCOPY --from=BASE /a /b'],
  [
    'FROM node\nRUN --mount=type=bind,from=base,target=/a ls',
    'FROM node\nRUN --mount=type=bind,from=BASE,target=/a ls',
  ],
  ['ARG A="ba"\nARG B\nFROM $A$B', 'ARG A="ba"\nARG B\nFROM BASE'],
  [`ARG C\nFROM \${C:-base}`, 'ARG C\nFROM BASE'],
  ['FROM shop-tools\nFROM shop_tools', 'FROM TOOLS\nFROM TOOLS'],
  ['FROM base:1\nFROM app', undefined],
])('the Dockerfile %j uses the images of the run', (dockerfile_inline, wanted) => {
  const services = {
    app: { image: 'app', build: { dockerfile_inline, args: { B: 'se' } } },
    twin: { image: 'app', build: {} },
    base: { image: 'base', build: {} },
    tools: { build: {} },
  };
  const build = buildOf({ name: 'shop', services }, 'app', (key) => key.toUpperCase());
  expect(build.dockerfile).toBe(wanted);
});

test('an image is built after those that it uses', () => {
  const needs = { a: ['b'], b: ['c'], c: [], d: [], x: ['y'], y: ['x'] };
  const builds = new Map(Object.entries(needs).map(([key, one]) => [key, { needs: one }]));
  expect(buildOrder(builds)).toEqual([['c', 'd'], ['b'], ['a'], ['x', 'y']]);
});

test('texts stay texts on their way through Compose', () => {
  const texts = ['1234e56', '08540', '0o17', '1.10', '12345678901234567890', '.5', '~x'];
  const printed = `[${texts}, "1", 'true', $$a$$$$, 1, 0.5, -2, true, null]`;
  expect(parseConfig(printed)).toEqual([...texts, '1', 'true', '$a$$', 1, 0.5, -2, true, null]);
  const text = composeText({ $key: '$a\u0085\u2028' });
  expect(text).toBe('{"$key":"$$a\\u0085\\u2028"}');
});

test.each([
  [
    'db1: {image: s}, db2: {image: s}, db3: {image: s}, front: {image: balancer, ports: [1]}',
    'db1 db2 db3',
  ],
  ['web: {image: nginx, ports: [1]}, db: {image: postgres}', 'db'],
  ['ui: {image: kafka-ui, ports: [1]}, a: {image: x}, b: {image: y, volumes: ["v:/v"]}', 'b'],
  [
    `etcd1: {image: p, command: etcd --name etcd1}, etcd2: {image: p, command: etcd --name etcd2},
     haproxy: {image: p, command: haproxy, ports: [1]},
     pg1: {image: p, environment: {HOSTS: "etcd1:1"}}, pg2: {image: p, environment: {HOSTS: "etcd1:1"}}`,
    'pg1 pg2',
  ],
  [
    'main: {image: r, command: redis-server}, copy: {image: r, command: redis-server --replicaof main 1}',
    'main copy',
  ],
  [
    `migrate: {build: {context: .}, expose: [1]}, db: {image: postgres, expose: [1]},
     app: {build: {context: .}, expose: [1], depends_on: {migrate: {condition: service_completed_successfully}}}`,
    'app',
  ],
  [
    `db: {image: postgres, expose: [1], volumes: ["v:/v"]},
     api: {image: shop, expose: [1], depends_on: {db: {}}, deploy: {replicas: 2}},
     worker: {image: shop, command: work, depends_on: {db: {}}, deploy: {replicas: 4}}`,
    'api',
  ],
  [
    `r1: {image: redis, expose: [1]}, r2: {image: redis, expose: [1]},
     app: {image: shop, environment: {URL: "redis://r1"}}`,
    'app',
  ],
  [
    `r1: {image: redis}, r2: {image: redis},
     watch: {image: redis, command: redis-sentinel conf, depends_on: {r1: {}}}`,
    'r1 r2',
  ],
])('init chooses the nodes of {%s}', (services, nodes) => {
  expect(chooseNodes({ services: parse(`{${services}}`) }).join(' ')).toBe(nodes);
});
