/** The files of /etc, /proc and /sys that a stepped program reads instead of the host's. native/library/paths.c leads to them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { OWN_FOLDER } from './launch.ts';

/** native/library/machine.c has the same figures: two processors and 8 GB. */
const MEMORY_KB = 8 << 20;
const FIGURES: Readonly<Record<string, string>> = {
  'etc/nsswitch.conf':
    'hosts: files\npasswd: files\ngroup: files\nservices: files\nprotocols: files\n',
  'etc/resolv.conf': 'nameserver 127.0.0.1\n',
  'proc/loadavg': '0.00 0.00 0.00 1/1 1\n',
  'proc/uptime': '1000.00 1000.00\n',
  'proc/cpuinfo': 'processor\t: 0\n\nprocessor\t: 1\n\n',
  'proc/stat': `${['cpu ', 'cpu0', 'cpu1'].map((name) => `${name}${' 0'.repeat(10)}\n`).join('')}btime 1767224600\n`,
  'proc/meminfo': `MemTotal: ${MEMORY_KB} kB\nMemFree: ${MEMORY_KB / 2} kB\nMemAvailable: ${MEMORY_KB / 2} kB\n`,
  'process/stat': `1 (program) R${' 0'.repeat(49)}\n`,
  'process/statm': '0 0 0 0 0 0 0\n',
  'process/status': 'Name:\tprogram\nState:\tR (running)\nVmRSS:\t0 kB\nThreads:\t1\n',
  'sys/devices/system/cpu/online': '0-1\n',
  'sys/devices/system/cpu/possible': '0-1\n',
};

export function writeTexts(folder: string, texts: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true, mode: 0o700 });
    writeFileSync(join(folder, name), text, { mode: 0o600 });
  }
}

/** `hosts` has the addresses of the machines by their names. */
export function writeMachineFiles(disk: string, hosts: ReadonlyMap<string, string>): void {
  const lines = [['localhost', '127.0.0.1'], ...hosts].map(([name, at]) => `${at} ${name}\n`);
  writeTexts(join(disk, OWN_FOLDER, 'root'), { ...FIGURES, 'etc/hosts': lines.join('') });
}
