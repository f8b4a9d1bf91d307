/** What an image of the user needs beyond our own. It may have no shell, any user, and any protocol. */
import { readFileSync } from 'node:fs';
import type Docker from 'dockerode';
import { HarnessError } from '../../support/harness-error.ts';
import type { ProcessState } from '../real/real-server.ts';

/** Rejects with a HarnessError if the engine lacks the image. It is never pulled. */
export async function requireImage(
  docker: Docker,
  image: string,
): Promise<Docker.ImageInspectInfo> {
  try {
    return await docker.getImage(image).inspect();
  } catch (error) {
    const { statusCode } = error as { readonly statusCode?: number };
    if (statusCode !== 404 && statusCode !== 400) throw error;
    throw new HarnessError(
      'image-missing',
      `The Docker engine has no image ${image}.`,
      `Build it, or run: docker pull ${image}`,
      'Umpire does not pull the images of a test.',
    );
  }
}

/** The engine's answer, unless the kernel contradicts it. */
export async function containerState(container: Docker.Container): Promise<ProcessState> {
  const { Id, State } = await container.inspect();
  if (!State.Running && !State.Paused) return 'dead';
  return (isFrozen(State.Pid, Id) ?? State.Paused) ? 'paused' : 'running';
}

/** Undefined if the harness cannot see the control group of the container. */
function isFrozen(pid: number, id: string): boolean | undefined {
  try {
    const groups = readFileSync(`/proc/${pid}/cgroup`, 'utf8');
    if (!groups.includes(id)) return undefined;
    const freezer = /^\d+:freezer:(.*)$/m.exec(groups)?.[1];
    const file =
      freezer === undefined
        ? `${/^0::(.*)$/m.exec(groups)?.[1]}/cgroup.events`
        : `/freezer${freezer}/freezer.state`;
    return /^(FROZEN|frozen 1)$/m.test(readFileSync(`/sys/fs/cgroup${file}`, 'utf8'));
  } catch {
    return undefined;
  }
}
