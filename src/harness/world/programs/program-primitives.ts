/** The primitives of simulated programs. The nodes of the system and the servers of its services share them. */
import type { Attach } from '../../interfaces/breaks.ts';
import type { Done, Injection, Probe, ProbeResult, Steps } from '../../interfaces/primitives.ts';
import { breakSteps } from '../simulation/break-steps.ts';
import type { Machine } from '../simulation/network.ts';
import type { ProgramHost } from './program-host.ts';
import type { Site } from './site.ts';

const PROBE_MS = 500;

export interface ProgramNodes {
  machineOf(node: number): Machine;
  hostOf(node: number): ProgramHost;
  /** Returns why it failed. */
  start(node: number, variant: string | undefined): string | undefined;
  /** Called before a node gets SIGTERM. */
  drain?(node: number): void;
  readonly attachBreaks: Attach;
  /** A probe of a slow link waits so long for its packet. */
  readonly maxDelayMs: number;
}

export type ProgramPrimitives = {
  readonly [Name in
    | 'cut'
    | 'delay'
    | 'break'
    | 'kill'
    | 'power-loss'
    | 'pause'
    | 'set-clock']: Steps<Name>;
};

export function programPrimitives(site: Site, nodes: ProgramNodes): ProgramPrimitives {
  const { network, queue } = site;
  const nameOf = (node: number): string => nodes.machineOf(node).name;

  function switchLink(
    { action, from, to }: Extract<Injection, { action: 'cut' | 'join' }>,
    done: Done,
  ): void {
    network[action](nameOf(from), nameOf(to));
    done();
  }

  function probeLink(
    { probe, from, to }: Extract<Probe, { probe: 'link' | 'delay' }>,
    done: (result: ProbeResult) => void,
  ): void {
    const sentUs = queue.nowUs;
    const limitUs = (probe === 'link' ? PROBE_MS : nodes.maxDelayMs + PROBE_MS) * 1000;
    network.ping(nodes.machineOf(from), nodes.machineOf(to), limitUs, (hasArrived) => {
      if (probe === 'link') done({ probe, state: hasArrived ? 'open' : 'blocked' });
      else done({ probe, delayMs: hasArrived ? (queue.nowUs - sentUs) / 1000 : Infinity });
    });
  }

  function signal({ action, node }: { action: string; node: number }, done: Done): void {
    const host = nodes.hostOf(node);
    if (host.isRunning()) host.setPaused(action === 'pause');
    done(host.isRunning() ? undefined : `node ${node} does not run`);
  }

  function probeProgram(
    { probe, node }: { readonly probe: 'process' | 'clock'; readonly node: number },
    done: (result: ProbeResult) => void,
  ): void {
    const host = nodes.hostOf(node);
    host.readClocks(PROBE_MS, (errors) => {
      if (probe === 'clock')
        done({ probe, ...(errors ?? { wallOffsetMs: Number.NaN, monotonicDriftMs: 0 }) });
      else if (errors !== undefined) done({ probe, state: 'running' });
      else done({ probe, state: host.isRunning() ? 'paused' : 'dead' });
    });
  }

  const start: Steps<'kill'>['undo'] = ({ node, variant }, done) =>
    done(nodes.start(node, variant));
  return {
    cut: { apply: switchLink, undo: switchLink, probe: probeLink },
    delay: {
      apply({ from, to, delayMs }, done): void {
        network.delay(nameOf(from), nameOf(to), delayMs * 1000);
        done();
      },
      probe: probeLink,
    },
    break: breakSteps(site, nodes.attachBreaks),
    kill: {
      apply({ node, graceMs, isForced, afterChanges }, done): void {
        const host = nodes.hostOf(node);
        if (!host.isRunning()) done(`node ${node} does not run`);
        else if (graceMs === undefined) host.kill(done, afterChanges);
        else {
          nodes.drain?.(node);
          host.stop(graceMs, done, isForced);
        }
      },
      undo: start,
      probe: probeProgram,
    },
    'power-loss': {
      apply: ({ node, afterChanges }, done) => nodes.hostOf(node).losePower(done, afterChanges),
      undo: start,
      probe: probeProgram,
    },
    pause: { apply: signal, undo: signal, probe: probeProgram },
    'set-clock': {
      apply({ node, offsetMs, ratePerMille }, done): void {
        nodes.hostOf(node).setClock(offsetMs, ratePerMille);
        done();
      },
      probe: probeProgram,
    },
  };
}
