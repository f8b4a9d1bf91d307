/** The operator of a simulated cluster. */
import type { FileOperationId } from '../../../base/file.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { Operator } from '../../interfaces/operator.ts';
import { askWord } from './dialogue.ts';
import type { SimulatedDisk } from './disk.ts';
import type { Machine, Network } from './network.ts';
import type { ServerHost } from './server-host.ts';

interface Site {
  readonly addresses: readonly NodeAddress[];
  readonly network: Network;
  /** The operator's own machine. */
  readonly from: Machine;
  nodeOf(node: number): { readonly disk: SimulatedDisk; readonly life: ServerHost | undefined };
}

const UPLOAD = '/data/upload';
/** The operations of a server have positive ids. */
const UPLOADING = -1 as FileOperationId;
const ANSWER_MS = 500;

export function simulatedOperator({ addresses, network, from, nodeOf }: Site): Operator {
  return {
    addresses,
    command(node, name, bytes, done) {
      const { disk, life } = nodeOf(node);
      if (life === undefined)
        network.queue.after(0, () => done({ ok: false, reason: 'it does not run' }));
      else if (bytes === undefined) life.command(name, '', done);
      else {
        disk.request(UPLOADING, { kind: 'create', path: UPLOAD }, () =>
          disk.request(UPLOADING, { kind: 'append', path: UPLOAD, bytes }, () =>
            life.command(name, UPLOAD, done),
          ),
        );
      }
    },
    files: (node) =>
      new Map(
        Array.from(nodeOf(node).disk.filesBelow('/data'), ([name, bytes]) => [
          name,
          new Uint8Array(bytes),
        ]),
      ),
    send(node, port, bytes, done) {
      const { host } = addresses[node - 1] as NodeAddress;
      askWord(network, { from, host, port }, bytes, ANSWER_MS, (end) =>
        done(end.kind === 'silent' && end.isHungUp === true),
      );
    },
  };
}
