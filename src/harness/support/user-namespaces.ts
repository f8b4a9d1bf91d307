/** Names the kernel setting that denies user namespaces on this host. */
import { readFileSync } from 'node:fs';

/** Ubuntu has the first one since 23.10, also on GitHub's runners. */
const SETTINGS = [
  { name: 'kernel.apparmor_restrict_unprivileged_userns', denying: '1', allowing: '0' },
  { name: 'kernel.unprivileged_userns_clone', denying: '0', allowing: '1' },
  { name: 'user.max_user_namespaces', denying: '0', allowing: '10000' },
] as const;

function readSetting(name: string): string | undefined {
  try {
    return readFileSync(`/proc/sys/${name.replaceAll('.', '/')}`, 'latin1').trim();
  } catch {
    return undefined;
  }
}

/** What to do after the kernel has refused a user namespace. */
export function userNamespaceRemedy(read: typeof readSetting = readSetting): string {
  const denied = SETTINGS.filter(({ name, denying }) => read(name) === denying);
  if (denied.length === 0) return 'no kernel setting denies them; a container needs --privileged';
  const changes = denied.map(({ name, allowing }) => `${name}=${allowing}`);
  return `allow them with sudo sysctl ${changes.join(' ')}`;
}
