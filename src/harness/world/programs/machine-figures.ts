/** The constant figures that a guest learns about its machine, its memory and its use of the processor. */
import real from 'node:process';
import v8 from 'node:v8';
import { HOME, ownUid } from './file-paths.ts';
import { guest } from './guest.ts';
import { refusing } from './refusals.ts';

/** On every host, because the simulated disk needs the flushes of directories that programs leave out on Windows. */
export const PLATFORM = 'linux';
const MEMORY = { rss: 5e7, heapTotal: 2e7, heapUsed: 1e7, external: 0, arrayBuffers: 0 };

/** Keeps the members that this version of Node has, and sets each number to 0. */
export const zeroed = (figures: object): object =>
  Object.fromEntries(
    Object.entries(figures).map(([name, value]) => [name, typeof value === 'number' ? 0 : value]),
  );

export const processFigures: object = {
  memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
  constrainedMemory: () => 0,
  availableMemory: () => 2 ** 31,
  cpuUsage: () => ({ user: 0, system: 0 }),
  resourceUsage: () => ({ ...zeroed(real.resourceUsage()), maxRSS: MEMORY.rss >> 10 }),
  getActiveResourcesInfo: () => [],
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  ...{ getuid: ownUid, geteuid: ownUid, getgid: ownUid, getegid: ownUid },
  getgroups: () => [ownUid()],
};

export const heapFigures: object = {
  getHeapStatistics: () => ({
    ...zeroed(v8.getHeapStatistics()),
    total_heap_size: MEMORY.heapTotal,
    used_heap_size: MEMORY.heapUsed,
    total_available_size: 2 ** 31 - MEMORY.heapUsed,
    heap_size_limit: 2 ** 31,
  }),
  getHeapSpaceStatistics: () => v8.getHeapSpaceStatistics().map(zeroed),
  getHeapCodeStatistics: () => zeroed(v8.getHeapCodeStatistics()),
};

/** `real` is the `navigator` of the host. */
export const navigatorOf = (real: object): object => ({
  ...refusing('navigator', real),
  hardwareConcurrency: 1,
  platform: 'Linux x86_64',
});

/** The global `process` is that of the guest. Code of the test has the variables of the host, which do not count. */
const variable = (name: string): string | undefined =>
  guest().options.isResident ? undefined : process.env[name];

export const os: object = {
  hostname: () => guest().options.hostname,
  tmpdir: () => variable('TMPDIR')?.replace(/(?<=.)\/$/, '') || `${HOME}/tmp`,
  homedir: () => variable('HOME') ?? HOME,
  userInfo: () => ({
    uid: ownUid(),
    gid: ownUid(),
    username: ownUid() === 0 ? 'root' : 'nobody',
    homedir: HOME,
    shell: null,
  }),
  platform: () => PLATFORM,
  arch: () => real.arch,
  type: () => 'Linux',
  release: () => '6.1.0',
  version: () => '#1 SMP',
  machine: () => (real.arch === 'arm64' ? 'aarch64' : 'x86_64'),
  endianness: () => 'LE',
  uptime: () => guest().site.queue.nowUs / 1e6,
  loadavg: () => [0, 0, 0],
  totalmem: () => 2 ** 32,
  freemem: () => 2 ** 31,
  availableParallelism: () => 1,
  cpus: () => [
    { model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } },
  ],
  networkInterfaces: () => ({
    lo: [
      {
        address: '127.0.0.1',
        netmask: '255.0.0.0',
        family: 'IPv4',
        mac: '00:00:00:00:00:00',
        internal: true,
      },
    ],
    eth0: [
      {
        address: guest().options.machine.address,
        netmask: '255.255.0.0',
        family: 'IPv4',
        mac: '02:00:00:00:00:01',
        internal: false,
      },
    ],
  }),
};
