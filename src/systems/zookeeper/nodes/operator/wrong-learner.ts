/** The fault `wrong-learner`: servers that are set up wrongly dial the leader, which must hang up and go on. */

import { type Task, until } from '../../../../base/task.ts';
import type { FaultKind } from '../../../../harness/interfaces/fault-kind.ts';
import { operatorOf } from '../../../../harness/interfaces/machines.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import { encode } from '../../../../wire/jute.ts';
import {
  LEARNER_PROTOCOL_VERSION,
  LearnerInfo,
  PacketType,
  QuorumPacket,
} from '../../../../wire/quorum.ts';
import { insist, operatorFault, stepsOf } from './administration.ts';

export const wrongLearner: FaultKind = {
  ...operatorFault,
  name: 'wrong-learner',
  family: 'own',
  title: 'learners connect to the leader with a wrong id, version or first packet',
  needs: [...operatorFault.needs, { of: 'nodes', least: 2 }],
  maxHoldMs: 1000,
  draw: () => ({ target: { pick: 'any' }, params: {} }),
  effect: ({ nodes }) => ({
    nodes,
    injections: [],
    expectations: [],
    steps: ({ world }) =>
      stepsOf(
        'a leader hung up on each of them',
        insist(world, () => dialAll(world)),
      ),
  }),
};

function firstPackets(leader: number): readonly Uint8Array[] {
  const packet = (data: Uint8Array, type: number = PacketType.followerInfo): Uint8Array =>
    encode(QuorumPacket, { type, zxid: 0n, data, authinfo: null });
  const right = { sid: 99n, protocolVersion: LEARNER_PROTOCOL_VERSION, configVersion: 0n };
  return [
    packet(encode(LearnerInfo, { ...right, sid: BigInt(leader) })),
    packet(encode(LearnerInfo, { ...right, protocolVersion: 1 })),
    packet(encode(LearnerInfo, { ...right, configVersion: 1n << 60n })),
    packet(encode(LearnerInfo, right), PacketType.ack),
    packet(new Uint8Array(3)),
    packet(new Uint8Array(4000)).slice(0, 2000),
  ];
}

/** Only a leader listens on the quorum port. */
function* dialAll(world: World): Task<string | undefined> {
  const operator = operatorOf(world);
  for (const { node, ports } of operator.addresses) {
    let isRefusing: boolean = true;
    for (const bytes of firstPackets(node)) {
      isRefusing &&= yield* until<boolean>((done) =>
        operator.send(node, ports.quorum ?? 0, bytes, done),
      );
    }
    if (isRefusing) return undefined;
  }
  return 'no leader hung up on all wrong learners';
}
