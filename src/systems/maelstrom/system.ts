/** Nodes that speak Maelstrom's protocol, as a system under test. */

import type { Program } from '../../client/core/program.ts';
import { ProgramClient } from '../../harness/define/program-client.ts';
import type { System } from '../../harness/interfaces/system.ts';
import { replies } from './checks/replies.ts';
import { errorKinds, errorNameOf, RpcError } from './node/errors.ts';
import type { Body } from './node/message.ts';
import { replyProblem, type WorkloadName } from './protocol/requests.ts';
import type { Exchange } from './world/client.ts';

/** A reply does not fit its request. The check of the replies reports it. */
class MalformedReply extends Error {}

/** Sends a request to the client's node; returns the reply, or throws its error. */
export function* ask(workload: WorkloadName, body: Body): Program<Body> {
  const answer = yield { call: 'external', target: 'node', value: body };
  const { request, reply } = answer as Exchange;
  const problem = replyProblem(workload, request, reply);
  if (problem !== undefined) throw new MalformedReply(problem);
  if (reply.type === 'error') throw new RpcError(Number(reply.code), String(reply.text ?? ''));
  return reply;
}

export const maelstrom: System = {
  name: 'maelstrom',
  // The harness carries all messages: nodes have no ports.
  ports: {},
  nodes: {
    kind: 'own-world',
    clock: { kind: 'unreadable', why: 'nodes do not report their clocks' },
  },
  client: {
    kind: 'core',
    open: (options) => new ProgramClient(options),
    errorOf(error) {
      if (error instanceof MalformedReply) return { code: 'malformed-reply', isDefinite: false };
      if (!(error instanceof RpcError)) return undefined;
      const isDefinite = errorKinds.find(({ code }) => code === error.code)?.isDefinite ?? false;
      return { code: errorNameOf(error.code), isDefinite };
    },
  },
  observers: [{ kind: 'checks', causes: [replies] }],
};
