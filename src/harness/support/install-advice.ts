/** Tells a user how to install a program with the package manager of this host. */
import { existsSync } from 'node:fs';

const MANAGERS = {
  apt: 'apt-get install',
  dnf: 'dnf install',
  brew: 'brew install',
  conda: 'conda install -c conda-forge',
} as const;

export type PackageManager = keyof typeof MANAGERS;
type PackageNames = Partial<Record<PackageManager, string>>;

/** The names of the packages. A manager that is missing in a row does not have the program, or not in a form that Umpire finds. */
const PACKAGES = {
  PostgreSQL: {
    apt: 'postgresql',
    dnf: 'postgresql-server postgresql-contrib',
    brew: 'postgresql@17',
    conda: 'postgresql',
  },
  Redis: { apt: 'redis-server', dnf: 'redis', brew: 'redis', conda: 'redis-server' },
  PgBouncer: { apt: 'pgbouncer', dnf: 'pgbouncer', brew: 'pgbouncer' },
  'a C compiler': { apt: 'gcc libc6-dev', dnf: 'gcc glibc-devel' },
  libfaketime: { apt: 'faketime', dnf: 'libfaketime' },
  nftables: { apt: 'nftables', dnf: 'nftables' },
  strace: { apt: 'strace', dnf: 'strace' },
  iptables: { apt: 'iptables', dnf: 'iptables-nft' },
  iproute2: { apt: 'iproute2', dnf: 'iproute iproute-tc' },
  'util-linux and iproute2': { apt: 'util-linux iproute2', dnf: 'util-linux iproute iproute-tc' },
  Chromium: { apt: 'chromium', dnf: 'chromium' },
} satisfies Record<string, PackageNames>;

function hostManager(): PackageManager | undefined {
  if (process.platform === 'darwin') return 'brew';
  if (existsSync('/usr/bin/apt-get')) return 'apt';
  if (existsSync('/usr/bin/dnf')) return 'dnf';
  return process.env.CONDA_PREFIX === undefined ? undefined : 'conda';
}

/** A command such as `brew install redis`, or the words "install Redis" if no command is known. */
export function packageAdvice(
  program: string,
  names: PackageNames,
  manager: PackageManager | undefined = hostManager(),
): string {
  const name = manager && names[manager];
  return manager && name ? `${MANAGERS[manager]} ${name}` : `install ${program}`;
}

export function installAdvice(program: keyof typeof PACKAGES, manager?: PackageManager): string {
  return packageAdvice(program, PACKAGES[program], manager);
}
